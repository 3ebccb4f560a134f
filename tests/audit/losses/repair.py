"""A restore, and what the offices then do by the manual's section "After a restore"."""

from dataclasses import replace
from datetime import timedelta
from functools import partial

from tests.audit.attacks import declare_restore
from tests.audit.losses.acts import DOOR
from tests.audit.losses.play import RECORDED

HOUR = timedelta(hours=1)


class Repair:
    """One restore of *play* to *size* entries. It takes the acts that arrive meanwhile out of *plot*."""

    def __init__(self, play, plot, size):
        self._play = play
        self._plot = plot
        self._random = plot.random
        self._lost = play.lose_after(size)
        self._unsent = list(self._lost)
        self._turned_away = []

    def run(self):
        play = self._play
        length = self._length()
        end = play.now + length
        play.wait_until(play.now + length * self._random.uniform(0.1, 0.5))
        declare_restore(play, play.now)
        for time, step in sorted(self._steps(end), key=lambda one: one[0]):
            play.wait_until(time)
            step()
        self._finish()

    def _length(self):
        """Return the time from the loss to the end of the repair. Most repairs end before the year goes on."""
        wanted = self._random.choice((1, 24, 24, 72)) * HOUR
        if not self._plot.later:
            return wanted
        pause = max(self._plot.later[0].time - self._play.now, timedelta(seconds=1))
        return min(wanted, pause * self._random.choice((0.5, 0.9, 0.9, 3)))

    def _steps(self, end):
        """Yield what the offices do before *end*, with its time."""
        start = self._play.now

        def some_time():
            return start + (end - start) * self._random.random()

        owners = [one.act.owner for one in self._lost]
        manner = self._random.choice(
            ("first order", "office by office", "office by office", "mixed")
        )
        if manner == "office by office":
            for owner in dict.fromkeys(owners):
                yield some_time(), partial(self._flush, owner)
        else:
            if manner == "mixed":
                self._random.shuffle(owners)
            for time, owner in zip(sorted(some_time() for _ in owners), owners, strict=True):
                yield time, partial(self._flush, owner, most=1)
        while self._plot.meanwhile:
            act = self._plot.meanwhile.pop(0)
            act.time = some_time()
            yield act.time, partial(self._send_new, act, self._random.random() < 0.7)
        while self._plot.later and self._plot.later[0].time < end:
            act = self._plot.later.pop(0)
            yield act.time, partial(self._send_new, act, True)

    def _flush(self, owner, most=None):
        for lost in [one for one in self._unsent if one.act.owner == owner][:most]:
            if self._resend(lost):
                self._unsent.remove(lost)
            else:
                # The events behind it wait too, as in an outbox.
                return

    def _resend(self, lost):
        """Send the same bytes or, if their place in the key's chain is taken, the same content. Return whether that is done."""
        play = self._play
        if lost.act.office != DOOR and play.send_act(lost.act, lost.jws, play.now):
            return True
        return self._is_back(lost) or self._enter_again(lost, lost.act.kid)

    def _enter_again(self, lost, kid):
        play = self._play
        if any(one.act is lost.act and one.decision == RECORDED for one in play.history):
            return play.enter_again(lost, kid)
        # An office that signs a refused event anew tries its luck again, as it could without a loss.
        return play.enter(replace(lost.act, time=play.now, kid=kid), play.now)

    def _is_back(self, lost):
        outcome = self._play.outcome_of(lost.act)
        return outcome is not None and outcome.decision == RECORDED

    def _send_new(self, act, flushes_first):
        """A program sends its lost events first. Somebody at another browser does not, and so displaces them."""
        if flushes_first:
            self._flush(act.owner)
        if not self._play.enter(act, act.time):
            self._turned_away.append(act)

    def _finish(self):
        """Repeat, in the first order, whatever came too early."""
        play = self._play
        for lost in self._lost:
            if lost in self._unsent and self._resend(lost):
                continue
            was_recorded = lost.decision == RECORDED
            if not self._is_back(lost) and (was_recorded or lost in self._unsent):
                self._enter_again(lost, self._plot.current_kids.get(lost.act.office))
        for act in self._turned_away:
            play.enter(act, act.time)
