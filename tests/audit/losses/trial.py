"""One seed of the search: a loss, its repair, and whether that changed anything."""

from random import Random

from tests.audit.losses.play import Play
from tests.audit.losses.plots import KINDS
from tests.audit.losses.receipts import held, lines_of, withholdings
from tests.audit.losses.repair import Repair
from tests.audit.losses.truth import differences, play_without_loss
from thidua.clock import from_ms, local_day
from thidua.log.entry import read_entry


class Trial:
    """The repaired log of a seed. Consecutive seeds take the kinds of loss in turn."""

    def __init__(self, years, seed):
        random = Random(seed)
        self.kind = list(KINDS)[seed % len(KINDS)]
        self.features = set()
        plot = KINDS[self.kind](years, random)
        self.play = play = Play(plot.year, plot.size, plot.keys)
        self._go_on(plot.lost, len(plot.lost))
        self._restore(plot, plot.size)
        if random.random() < 0.15:
            self.features.add("two restores")
            self._go_on(plot.later, random.randint(0, 3))
            self._restore(plot, random.choice(self._backups(plot)))
        # An audit may come at once, or at any time up to the end of the year.
        self._go_on(plot.later, random.choice((0, 10, 40, len(plot.later))))
        self.differences = differences(play_without_loss(play, plot), play)
        self.withholdings = withholdings(play, random)

    def receipts(self, withheld=()):
        return lines_of(one for one in held(self.play) if one not in withheld)

    def _go_on(self, acts, count):
        for act in acts[:count]:
            self.play.enter(act, act.time)
        del acts[:count]

    def _backups(self, plot):
        """Return the sizes that a backup may have: the first one's, or any that ends before an office's event."""
        return [plot.size, *(one.position - 1 for one in self.play.deliveries)]

    def _restore(self, plot, size):
        play = self.play
        known = set(play.arrivals)
        signed = {one.jws for one in play.history}
        count = len(play.history)
        Repair(play, plot, size).run()
        for one in play.history[count:]:
            if one.act not in known:
                self.features.add("new events between")
                continue
            if one.jws not in signed:
                self.features.add("entered again")
            entry = read_entry(one.position, play.raw[one.position - 1])
            if local_day(from_ms(entry.rx_ms)) != local_day(play.arrivals[one.act]):
                self.features.add("moved days")
