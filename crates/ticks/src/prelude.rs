//! Everything needed to write a simulated protocol: `use crate::prelude::*;`.

pub use crate::kernel::{Arrival, Message, MessageId, Network, NetworkFault, Slot, Slots, Tick};
pub use crate::{
    ByName, ByNumber, CRASHES, Carried, ClusterNames, DELIVERY, Detail, EntryId, Fault, FaultKind,
    Field, FieldVisitor, GoldenCluster, Granted, Group, GroupCluster, HasFields, History, Hosts,
    IS_CUT_OFF, IS_REACHABLE, InLog, Index, KEYS_MAX, News, Numbered, OF_NETWORK, Offers, PerNode,
    RESTARTS, ReadAnswer, Refusal, RoundRobin, Rules, SYNCED, Trace, TraceNames, VARIANTS, Variant,
    answers, branches, cluster_model, configuration, count_nodes, details, events, group_model,
    group_requests, has_duplicates, has_fields, joined, log_classes, log_model, node_in_words,
    node_name, number, number_of, object, offer, only_known, only_links, parameters, profiles,
    properties, renamed, rules, settings, state, value_name, without_node,
};
pub use highwater_engine::model::{
    BRANCHES_MAX, BadOperation, BadParameter, Capabilities, Class, Facts, Identity, Kind, Model,
    Operation, Outcome, Parameter, Rule, Scope, Words, rules_off,
};
pub use highwater_engine::operations;
pub use highwater_engine::panel::{Legend, LogEntry, Look, Looks, Mark, Panel, Story, Tone};
pub use highwater_engine::property::{Properties, Property, always};
pub use highwater_engine::search::shrink::Shrinking;
pub use highwater_engine::search::{Profile, SequenceOptions, Sequences, Source};
pub use highwater_invariants::{
    AckLevel, Canonical, Entry, KeyId, LeaderEpoch, Log, MAX_NODE_IDS, MAX_NODES, NodeId, NodeSet,
    Offset, ReadLevel, Renaming, Sink, Table, ValueId, WriteId, clone_in_place,
};
pub use serde::{Deserialize, Serialize};
pub use serde_json::{Map, Value, json};
