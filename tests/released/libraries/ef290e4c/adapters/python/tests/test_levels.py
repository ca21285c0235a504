import pytest

LEVELS = """
    def leader_write(self, value):
        if not self.lead:
            return self.refuse_write(value)
        self.log.append((self.epoch, value))
        self.persist()
        self.acknowledge(value)
        self.advance()

    def leader_read(self, read):
        self.local_read(read) if self.lead else self.refuse_read(read)

    def local_read(self, read):
        self.answer_log(read, [value for _, value in self.log])

    def read("""
CLAIMS = 'claims=["leader-writes", "leader-reads", "local-reads", '


@pytest.mark.parametrize(
    ("old", "new", "code", "words"),
    [
        ("", "", 0, "leader-writes, weak-reads"),
        (
            "def write(self, value):",
            "def write(self, value):\n        self.leader_write(value)\n\n    def old(self, value):",
            1,
            "VIOLATED min-insync-admission",
        ),
        ("return self.refuse_write(value)", "return self.acknowledge(value)", 1, "leader-writes"),
        ("self.local_read(read) if self.lead", "self.local_read(read) if True", 1, "does not lead"),
        ("claims=[", 'claims=["committed-reads", ', 1, "that is not committed"),
        ("def local_read(", "def other_read(", 2, "needs local_read"),
    ],
)
def test_weak_requests_excuse_only_themselves(highwater, examples, tmp_path, old, new, code, words):
    source = (examples / "isr.py").read_text()
    source = source.replace("\n    def read(", LEVELS).replace("claims=[", CLAIMS)
    assert old in source
    (tmp_path / "replica.py").write_text(source.replace(old, new))
    printed = highwater(code, "search --sequences 100 --shrink-for 1s", "replica.py")
    assert words in " ".join(printed.split())
