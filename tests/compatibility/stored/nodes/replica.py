"""Node 1 always leads, and commits an entry once a majority has it."""

from highwater import Log, Node, serve


class Replica(Node):
    def start(self, disk):
        self.log, self.confirmed, self.committed = disk or [], {}, 0
        if self.id == 1:
            self.set_timer("resend", 4)

    def write(self, value):
        if self.id != 1:
            self.refuse_write(value)
            return
        self.log.append(value)
        self.save(self.log)
        if self.config.sync_before_send:
            self.sync()
        self.broadcast("append", log=self.log)

    def read(self, read):
        if self.id == 1 and self.committed == len(self.log):
            self.answer_log(read, self.log)
        else:
            self.refuse_read(read)

    def on_append(self, sender, log):
        self.log += log[len(self.log) :]
        self.save(self.log)
        self.sync()
        self.send(sender, "have", entries=len(log))

    def on_have(self, sender, entries):
        self.confirmed[sender] = entries
        if 1 + sum(it >= entries for it in self.confirmed.values()) >= self.majority:
            for value in self.log[self.committed : entries]:
                self.acknowledge(value)
                self.committed += 1

    def resend(self):
        self.broadcast("append", log=self.log)
        self.set_timer("resend", 4)

    def view(self):
        entries = [(1, value) for value in self.log]
        return Log(epoch=1, entries=entries, committed=self.committed, leads=self.id == 1)


if __name__ == "__main__":
    serve(
        Replica,
        "fixed-leader",
        rules={"sync_before_send": "The leader syncs an entry before it sends it."},
        excepted={"stale-epoch-rejection": "there is only one epoch"},
    )
