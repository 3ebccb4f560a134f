"""
Events that grant and end the permission to enter events on a unit's behalf, and that confirm or dispute such entries.

An event entered on a unit's behalf is called a *record*. It is an ordinary event with the envelope attributes
``onbehalfof``, ``document`` and ``stated``.
"""

from thidua.contracts.topics.recording import DisputeAnswered as DisputeAnswered
from thidua.contracts.topics.recording import RecordConfirmed as RecordConfirmed
from thidua.contracts.topics.recording import RecordDisputed as RecordDisputed
from thidua.contracts.topics.recording import RecordingEnded as RecordingEnded
from thidua.contracts.topics.recording import RecordingGranted as RecordingGranted

RecordingEvent = (
    RecordingGranted | RecordingEnded | RecordConfirmed | RecordDisputed | DisputeAnswered
)
