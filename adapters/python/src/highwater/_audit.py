"""Falls back to comparing all variables if the shortcut for large projects has missed one.

Nodes may have shared that variable since the last audit. So all requests since then are repeated,
and must get the answers that Highwater already has.
"""

from ._code import definition
from ._declarations import UsageError
from ._failure import failure
from ._host import Host
from ._twin import Json, conduct

COMPARISONS_MAX = 200_000_000
"""The limit of repeated requests times values. They take seconds, and all delay a single answer."""


class Audited:
    """A host, with the requests that it has answered since the last audit."""

    def __init__(self, host: Host) -> None:
        self.host = host
        self.shared = host.guard.shared
        self.earlier_steps: list[Json] = []
        """The steps that lead to the instances as they were before the journal."""
        self.journal: list[tuple[Json, object]] = []
        """Each request with its outcome."""
        self.functions = 0
        """The number of functions that had run at the last answer."""
        self.is_finished = False
        """Whether all variables are compared, and all earlier answers are confirmed."""

    def answer(self, request: Json) -> Json | None:
        reply = self.attempt(request)
        reach = self.shared.reach
        # Repeating a `forget` would change no answer.
        if reach is None or reply is None or self.is_finished:
            return reply
        has_new_code = len(reach.followed) > self.functions
        self.functions = len(reach.followed)
        is_suspect = has_new_code or "failed" in reply or "error" in reply
        # So rarely that a step's share is constant.
        is_due = len(self.journal) >= self.shared.size
        is_last = reach.is_everything or request["op"] == "notes"
        is_doubtful = is_suspect and self.shared.may_have_missed()
        if not (is_due or is_last or is_doubtful):
            self.record(request, reply)
            return reply
        self.shared.audit()
        if reach.missed:
            # No new instance may inherit a change.
            self.shared.take_out()
            self.begin_journal(request)
            reply = self.repeat_journal(*reach.missed) or self.attempt(request)
        self.journal.clear()
        self.is_finished = reach.is_everything
        return reply

    def attempt(self, request: Json) -> Json | None:
        try:
            return self.host.answer(request)
        except (Exception, SystemExit, UsageError) as error:  # noqa: BLE001
            return failure(error, self.host.guard.code.library_files)

    def record(self, request: Json, reply: Json) -> None:
        if request["op"] != "hello":
            self.begin_journal(request)
            self.journal.append((request, outcome(request, reply)))

    def begin_journal(self, request: Json) -> None:
        """Keeps the steps before this request, unless the journal has begun."""
        if not self.journal:
            steps = (it for instance, _ in self.host.instances.values() for it in instance.steps)
            self.earlier_steps = [it for it in steps if it is not request]

    def repeat_journal(self, file: str, name: str) -> Json | None:
        """Builds all instances anew. Returns an error if an earlier answer is not confirmed."""
        if (len(self.earlier_steps) + len(self.journal)) * self.shared.size > COMPARISONS_MAX:
            return refusal(file, name, "for too many steps to repeat")
        alive = set(self.host.instances)
        self.host.instances.clear()
        self.host.plain_starts.clear()
        for request in self.earlier_steps:
            self.attempt(request)
        for request, expected in self.journal:
            reply = self.attempt(request) or {}
            if outcome(request, reply) != expected:
                if "error" in reply:
                    return reply | {"retracts": True}
                return refusal(file, name, "and have acted differently")
        for number in self.host.instances.keys() - alive:
            del self.host.instances[number]
        return None


def outcome(request: Json, reply: Json) -> object:
    """The part of an answer that a verdict can depend on."""
    if "effects" not in reply:
        return reply
    state = None if "instance" in request else reply.get("state")
    return conduct(reply), state


def refusal(file: str, name: str, consequence: str) -> Json:
    return {
        "error": f"{definition(file, name)}: `{name}` has changed, although no code that has run "
        f"names it, so nodes have shared it {consequence}. Name it in the node's `start`",
        "retracts": True,
    }
