"""The nodes of `isr.py`, with a mistake for each stress. It fails under load as it is."""

from highwater import Option, serve
from isr import RULES, Broker, Controller


class LagsOnce(Broker):
    def lag(self) -> None:
        super().lag()
        if self.config.mistake == 1 and not self.lead.proposed:
            self.cancel_timer("lag")


class Loyal(Controller):
    def session(self) -> None:
        if self.config.mistake == 2:
            self.begin_epoch()
        else:
            super().session()


serve(
    LagsOnce,
    "stalling",
    controller=Loyal,
    rules=RULES,
    options={"min_insync": Option("", 2), "mistake": Option("", 0)},
    claims=["serving-under-load", "failing-over"],
)
