//! The two published models.

use std::fmt;

/// A published model.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Preset {
    /// Kafka 3.5: the ISR keeps its last member.
    V35,
    /// KIP-966: the ISR can become empty, and the controller remembers eligible leader replicas.
    Kip966,
}

impl Preset {
    /// Both models, in chronological order.
    pub const ALL: [Self; 2] = [Self::V35, Self::Kip966];

    /// The model's name on the command line.
    pub const fn command_line_name(self) -> &'static str {
        match self {
            Self::V35 => "kraft:3.5",
            Self::Kip966 => "kraft:kip-966",
        }
    }

    /// The statement, in a sentence.
    pub const fn statement(self) -> &'static str {
        match self {
            Self::V35 => {
                "controller and brokers with AlterPartition and broker epochs, as in Kafka 3.5"
            }
            Self::Kip966 => "as kraft:3.5, with eligible leader replicas (KIP-966)",
        }
    }
}

impl fmt::Display for Preset {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.command_line_name())
    }
}
