"""The steps in which the conference's screen leads through the agenda, with one signature each."""
