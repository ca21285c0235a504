"""Nodes that keep their log at the controller. Each argument adds a flaw or a declaration."""

import sys
from typing import Any

from highwater import CONTROLLER, Action, Node, Rule, serve

GIVEN = set(sys.argv[1:])


class Keeper(Node):
    def start(self, disk: list[int] | None) -> None:
        self.log = disk or []

    def on_append(self, sender: int, value: int) -> None:
        if value not in self.log:
            self.log = [*self.log, value]
        if "forgetful" not in GIVEN or self.config.remember:
            self.save(self.log)
            self.sync()
        self.send(sender, "appended", value=value)

    def on_ask(self, sender: int, read: int) -> None:
        self.send(sender, "told", read=read, log=self.log)


class Front(Node):
    actions = (Action("rest"), Action("count"))

    def start(self, disk: int | None) -> None:
        self.count_of_commands = 0
        if "idle-timer" in GIVEN:
            self.tidy()
        if "flood" in GIVEN and disk:
            for number in range(5000):
                self.send(self.id, "noise", number=number)
        self.save(1)

    def tidy(self) -> None:
        self.set_timer("tidy", 300 if "shorter" in GIVEN else 5000)

    def on_noise(self, sender: int, number: int) -> None:
        pass

    def rest(self) -> None:
        pass

    def count(self) -> None:
        self.count_of_commands = 1
        self.save(2)

    def write(self, value: int) -> None:
        self.send(CONTROLLER, "append", value=value)

    def on_appended(self, sender: int, value: int) -> None:
        if "deaf" not in GIVEN:
            self.acknowledge(value)

    def read(self, read: int) -> None:
        self.send(CONTROLLER, "ask", read=read)

    def on_told(self, sender: int, read: int, log: list[int]) -> None:
        self.answer_log(read, log)


declared: dict[str, Any] = {}
if "reliable" in GIVEN:
    declared["faults"] = "-controller"
if "stated" in GIVEN:
    declared["longest_timeout"] = 20
if "no-loads" in GIVEN:
    declared["excepted"] = {"loads": "its timer is long"}
serve(
    Front,
    "gapped",
    nodes=1,
    controller=Keeper,
    rules={"remember": Rule("Save the log.", off=True, workaround="workaround" in GIVEN)},
    claims=["linearizable", "serving-under-load" if "only-load" in GIVEN else "responsive"],
    **declared,
)
