"""Answers the requests of the protocol highwater-node/1."""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from types import SimpleNamespace
from typing import Any

from ._declarations import Option, UsageError
from ._encoding import Decoder, Encoder, attributes, decode, encode
from ._node import CONTROLLER, Log, Node, Step, Stopped

Json = dict[str, Any]
Tear = Callable[[Any, Any], Iterable[Any]]
Corrupt = Callable[[Any], Iterable[Any]]


@dataclass
class Host:
    hello: Json
    replica: type[Node]
    controller: type[Node] | None
    options: Mapping[str, Option]
    tear: Tear | None
    corrupt: Corrupt | None
    instances: dict[int, tuple[Node, Json]] = field(default_factory=dict)

    def answer(self, request: Json) -> Json | None:
        match request["op"]:
            case "start" | "receive" | "timeout" | "write" | "read" | "act":
                return self.step(request)
            case "hello":
                return self.hello
            case "forget":
                self.instances.pop(request["instance"], None)
                return None
            case "option":
                try:
                    if check := self.options[request["name"]].check:
                        check(request["value"])
                except ValueError as error:
                    return {"error": str(error)}
                return {}
            case "tear" if self.tear:
                disks = self.tear(decode(request["before"]), decode(request["disk"]))
            case "corrupt" if self.corrupt:
                disks = self.corrupt(decode(request["disk"]))
            case other:
                raise UsageError(f"unknown op {other!r}: use the library of this release")
        return {"disks": [encode(disk) for disk in disks]}

    def node_for(self, request: Json) -> Node:
        instance = request.get("instance")
        if instance is not None and request["op"] != "start":
            node, cluster = self.instances[instance]
            request.update(cluster)
            return node
        role = self.controller if self.controller and request["id"] == CONTROLLER else self.replica
        node = role.__new__(role)
        Decoder(node).fill(node, request.get("state", {}))
        if instance is not None:
            self.instances[instance] = (
                node,
                {key: request.get(key, 0) for key in ("id", "nodes", "seed", "config")},
            )
        return node

    def step(self, request: Json) -> Json:
        node = self.node_for(request)
        config = SimpleNamespace(**request["config"])
        step = node._highwater = Step(request, config, self.hello["clock_drift"] is not None)
        try:
            handle(node, request)
        except Stopped:
            return {"effects": step.effects}
        reply: Json = {"effects": step.effects}
        if self.hello["reports_state"]:
            reply["state"] = Encoder(node).fields(attributes(node))
        reply["view"] = view_of(node)
        return reply


def handle(node: Node, request: Json) -> None:
    # Methods come from the class, so that an attribute such as `self.timeout` does not hide them.
    role = type(node)
    match request["op"]:
        case "receive":
            role.receive(node, request["from"], request["kind"], decode(request["body"]) or {})
        case "timeout":
            role.timeout(node, request["name"])
        case "write":
            role.write(node, request["value"])
        case "read":
            role.read(node, request["read"])
        case "start":
            role.__init__(node)
            role.start(node, decode(request["disk"]))
        case "act":
            action = next(it for it in role.actions if it.name == request["name"])
            getattr(role, action.name)(node, *([request["peer"]] if action.with_peer else []))


def view_of(node: Node) -> Json:
    role = type(node)
    view: Json = {"summary": role.summary(node), "recovering": bool(role.is_recovering(node))}
    if (electable := role.electable(node)) is not None:
        view["electable"] = sorted(electable)
    if (log := role.view(node)) is not None:
        if not isinstance(log, Log):
            raise UsageError(f"{role.__name__}.view must return a highwater.Log or None")
        view["log"] = {
            name: sorted(it) if name in {"isr", "voters", "outgoing_voters", "learners"} else it
            for name, it in vars(log).items()
            if it is not None
        } | {"entries": list(log.entries)}
    return view
