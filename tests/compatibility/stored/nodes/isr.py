"""ISR replication with a controller and fetching followers: the model `isr:fetch` in Python."""

from dataclasses import dataclass, field

from highwater import CONTROLLER, Assigning, Assignment, Log, Node, Option, serve

RULES = {
    "keep_hw": "A follower keeps its HW when a new leader reports a lower one.",
    "truncate_by_epoch": "A follower removes the entries that the leader does not have.",
    "fence_old_leaders": "A follower ignores records from the leader of an earlier epoch.",
    "require_min_insync": "Writes need an ISR of min.insync members.",
    "read_below_hw": "A read returns the last value below the HW.",
    "confirm_reads": "A leader answers a read only after its ISR has confirmed that it leads.",
    "wait_for_joiner": "A leader waits for a joining follower even before it is in the ISR.",
    "sync_log": "A replica syncs its log before it confirms it.",
}


class Member(Node):
    def epoch_of(self, kind, fields):
        return fields["epoch"]


class Controller(Member, Assigning):
    """Owns the ISR, and elects leaders from it."""

    chooses = True

    def start(self, disk):
        self.epoch, self.leader, self.isr = 0, 1, frozenset(self.nodes)
        self.begin_epoch()

    def begin_epoch(self):
        self.epoch += 1
        self.broadcast("assign", epoch=self.epoch, leader=self.leader, isr=self.isr)
        self.set_timer("session", 16)

    def on_heartbeat(self, sender, epoch, leads):
        if epoch < self.epoch:
            self.send(sender, "assign", epoch=self.epoch, leader=self.leader, isr=self.isr)
        elif leads:
            self.set_timer("session", 16)

    def on_alter_isr(self, sender, epoch, isr):
        if epoch == self.epoch:
            self.isr = isr
            self.begin_epoch()

    def session(self):
        """The leader seems dead. It leaves the ISR, unless it is the last member."""
        self.isr = self.isr - {self.leader} or self.isr
        self.leader = self.choose(self.isr)
        self.begin_epoch()

    def electable(self):
        return self.isr

    def assignment(self):
        return Assignment(self.epoch, self.leader, self.isr)

    def summary(self):
        return f"epoch {self.epoch}, leader {self.leader}, ISR {sorted(self.isr)}"


@dataclass
class Leadership:
    isr: frozenset[int]
    inherited: int  # The log's length at the start of the epoch.
    confirmed: dict[int, tuple[int, int]]  # Each follower's offset and round.
    proposed: frozenset[int] = frozenset()  # The requested ISR, which may be in force already.
    caught_up: set[int] = field(default_factory=set)  # Since the last check of the lag.
    reads: list[tuple[int, int]] = field(default_factory=list)  # Each with its round.


class Broker(Member):
    """A replica. `round` counts the leader's reads; a fetch that repeats it confirms them."""

    def start(self, disk):
        self.epoch, self.follows, self.log = disk or (0, None, [])
        self.lead, self.round, self.hw = None, 0, 0
        self.set_timer("tick", 3)

    def write(self, value):
        if self.lead and self.has_enough_replicas():
            self.log.append((self.epoch, value))
            self.persist()
            self.advance()
        else:
            self.refuse_write(value)

    def read(self, read):
        if self.lead:
            self.round += int(self.config.confirm_reads)
            self.lead.reads.append((read, self.round))
            self.advance()
        else:
            self.refuse_read(read)

    def tick(self):
        self.set_timer("tick", 3)
        self.send(CONTROLLER, "heartbeat", epoch=self.epoch, leads=bool(self.lead))
        self.fetch()

    def lag(self):
        self.set_timer("lag", 12)
        isr = self.lead.isr & (self.lead.caught_up | {self.id})
        self.lead.caught_up.clear()
        if isr != self.lead.isr or self.lead.proposed:
            self.propose(self.lead.proposed or isr)

    def on_assign(self, sender, epoch, leader, isr):
        if epoch <= self.epoch:
            return
        self.epoch, self.follows, self.round = epoch, None if leader == self.id else leader, 0
        self.persist()
        if self.follows:
            self.lead = None
            self.cancel_timer("lag")
            self.fetch()
        else:
            self.lead = Leadership(isr, len(self.log), dict.fromkeys(self.peers, (0, 0)))
            self.set_timer("lag", 12)
            self.advance()

    def on_fetch(self, sender, epoch, end, round):
        lead, (last_epoch, offset) = self.lead, end
        if not lead or epoch != self.epoch:
            return
        if offset > len(self.log) or (self.config.truncate_by_epoch and self.end_at(offset) != end):
            keep = min(sum(it <= last_epoch for it, _ in self.log), offset - 1)
            self.send(sender, "diverged", epoch=epoch, after=end, keep=keep)
            return
        known_offset, known_round = lead.confirmed[sender]
        lead.confirmed[sender] = max(offset, known_offset), max(round, known_round)
        if offset == len(self.log):
            lead.caught_up.add(sender)
        if offset >= max(self.hw, lead.inherited) and sender not in lead.isr and not lead.proposed:
            self.propose(lead.isr | {sender})
        self.advance()
        records = self.log[offset:]
        self.send(
            sender, "records", epoch=epoch, after=end, records=records, hw=self.hw, round=self.round
        )

    def on_records(self, sender, epoch, after, records, hw, round):
        if self.obeys(epoch, after):
            self.log += records
            self.hw = max(min(hw, len(self.log)), self.hw if self.config.keep_hw else 0)
            if records or round > self.round:
                self.round = max(round, self.round)
                self.persist()
                self.fetch()

    def on_diverged(self, sender, epoch, after, keep):
        if self.obeys(epoch, after):
            del self.log[keep:]
            self.persist()
            self.fetch()

    def obeys(self, epoch, after):
        """An answer counts only for the log that it was made for, so duplicates do no harm."""
        is_fenced = epoch != self.epoch and self.config.fence_old_leaders
        return self.follows and not is_fenced and after == self.end_at(len(self.log))

    def has_enough_replicas(self):
        return len(self.lead.isr) >= self.config.min_insync or not self.config.require_min_insync

    def end_at(self, offset):
        return self.log[offset - 1][0] if offset else 0, offset

    def persist(self):
        self.save([self.epoch, self.follows, self.log])
        if self.config.sync_log:
            self.sync()

    def propose(self, isr):
        self.lead.proposed = isr
        self.send(CONTROLLER, "alter_isr", epoch=self.epoch, isr=isr)

    def fetch(self):
        if self.follows:
            end = self.end_at(len(self.log))
            self.send(self.follows, "fetch", epoch=self.epoch, end=end, round=self.round)

    def advance(self):
        """Advances the HW, and answers the clients that waited for it."""
        lead = self.lead
        awaited = lead.isr | lead.proposed if self.config.wait_for_joiner else lead.isr
        confirmed = [lead.confirmed[it] for it in awaited - {self.id}]
        offset, round = map(min, zip((len(self.log), self.round), *confirmed))
        if offset > self.hw and self.has_enough_replicas():
            for _, value in self.log[self.hw : offset]:
                self.acknowledge(value)
            self.hw = offset
        visible = self.log[: self.hw] if self.config.read_below_hw else self.log
        # Until the HW has reached the inherited entries, it may be lower than the former leader's.
        while lead.reads and lead.reads[0][1] <= round and self.hw >= lead.inherited:
            read, _ = lead.reads.pop(0)
            self.answer_value(read, visible[-1][1] if visible else None)

    def view(self):
        log = Log(self.epoch, self.log, self.hw)
        if self.lead:
            log.leads, log.isr, log.min_insync = True, self.lead.isr, self.config.min_insync
        return log


if __name__ == "__main__":
    serve(
        Broker,
        "python-isr",
        controller=Controller,
        rules=RULES,
        options={"min_insync": Option("The smallest ISR that commits writes.", 2, min=1, max=8)},
        claims=["refusing-below-min-insync", "failing-over"],
    )
