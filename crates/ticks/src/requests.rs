//! The parts of [`Group`](crate::Group) that simulated groups share. A group has the fields `settings` and
//! `hosts`, and its events have the same names in all protocols.

/// Defines a group's types, and accessors for its rules and hosts. With `primary`, also defines the requests shared by
/// all protocols in which an operator promotes a primary. Such a group has the field `primary`, and these methods:
///
/// * `lose(node)` discards unsynced data.
/// * `rejoin(node)` catches up after a restart or reconnection.
/// * `take_over(node)` makes a replica the primary.
/// * `synchronize(node)` catches up a replica.
#[doc(hidden)]
#[macro_export]
macro_rules! group_requests {
    ($configuration:ty, $message:ty, $shown:ty, $rule:ty) => {
        type Configuration = $configuration;
        type Settings = Settings;
        type Message = $message;
        type Shown = $shown;
        type Event = Event;
        type Rule = $rule;

        fn under(variant: Variant, settings: Settings) -> Settings {
            Settings { rules: Rules::of(variant), ..settings }
        }

        #[inline]
        fn has(&self, rule: $rule) -> bool {
            self.settings.rules.has(rule)
        }

        fn hosts(&self) -> &Hosts<$message, $shown, Event> {
            &self.hosts
        }
    };
    (primary) => {
        fn leader(&self, excluded: Option<NodeId>) -> Option<NodeId> {
            Some(self.primary).filter(|&primary| Some(primary) != excluded)
        }

        fn promote(&mut self, node: NodeId) -> Granted<()> {
            self.hosts.require_up(node)?;
            if node == self.primary {
                return Err(Refusal::AlreadyPrimary(node));
            }
            self.take_over(node);
            self.hosts.up.except(node).iter().try_for_each(|peer| self.synchronize(peer))
        }

        fn crash(&mut self, node: NodeId, lost_unfsynced: bool) -> Granted<()> {
            self.hosts.require_up(node)?;
            if lost_unfsynced {
                self.lose(node);
            }
            self.hosts.take_down(node);
            self.hosts.tell(|| Event::NodeCrashed { node, lost_unfsynced });
            Ok(())
        }

        fn restart(&mut self, node: NodeId) -> Granted<()> {
            self.hosts.bring_up(node)?;
            self.hosts.tell(|| Event::NodeRestarted { node });
            self.rejoin(node)
        }

        fn isolate(&mut self, node: NodeId) -> Granted<()> {
            self.hosts.require_up(node)?;
            self.hosts.isolate(node);
            self.hosts.tell(|| Event::NodeIsolated { node });
            Ok(())
        }

        fn heal(&mut self, node: NodeId) -> Granted<()> {
            self.hosts.require_up(node)?;
            self.hosts.reconnect(node);
            self.hosts.tell(|| Event::NodeHealed { node });
            self.rejoin(node)
        }
    };
}
