//! Faults of turmoil's links, as TCP and UDP see them.
//!
//! Turmoil's partitions drop segments, and its TCP never resends one. So a failed link holds its packets instead. Once
//! it works, it delivers the segments, as a retransmission would. Datagrams stay held forever, and so are lost.

use std::collections::BTreeSet;
use std::mem;
use std::net::IpAddr;
use turmoil::{Protocol, Sim};

pub(super) struct Network {
    hosts: Vec<IpAddr>,
    /// The links that are cut, as `(from, to)`.
    cut: BTreeSet<(IpAddr, IpAddr)>,
    /// The hosts without power.
    off: BTreeSet<IpAddr>,
}

impl Network {
    pub(super) const fn of(hosts: Vec<IpAddr>) -> Self {
        Self { hosts, cut: BTreeSet::new(), off: BTreeSet::new() }
    }

    pub(super) fn cut(&mut self, sim: &Sim, from: IpAddr, to: IpAddr) {
        self.cut.insert((from, to));
        self.relink(sim, from, to);
    }

    pub(super) fn heal(&mut self, sim: &Sim) {
        mem::take(&mut self.cut).into_iter().for_each(|(from, to)| self.relink(sim, from, to));
    }

    /// Lets no packet reach a host, so that it cannot even refuse one.
    pub(super) fn power_off(&mut self, sim: &Sim, host: IpAddr) {
        self.off.insert(host);
        self.peers(host).for_each(|peer| self.relink(sim, host, peer));
    }

    /// Runs `boot`, which closes the host's old sockets. If the host was off, its peers do not learn of that.
    pub(super) fn power_on(&mut self, sim: &mut Sim, host: IpAddr, boot: impl FnOnce(&mut Sim)) {
        if !self.off.remove(&host) {
            return boot(sim);
        }
        self.peers(host).for_each(|peer| sim.partition_oneway(host, peer));
        boot(sim);
        self.peers(host).for_each(|peer| self.relink(sim, host, peer));
    }

    fn peers(&self, host: IpAddr) -> impl Iterator<Item = IpAddr> {
        self.hosts.iter().copied().filter(move |&peer| peer != host)
    }

    /// Sets both directions between two hosts, because turmoil cannot hold only one.
    fn relink(&self, sim: &Sim, one: IpAddr, other: IpAddr) {
        sim.hold(one, other);
        for (from, to) in [(one, other), (other, one)] {
            if !self.cut.contains(&(from, to)) && !self.off.contains(&to) {
                sim.repair_oneway(from, to);
                deliver_segments(sim, from, to);
            } else if self.off.contains(&from) {
                // The segments to resend were in the sender's memory.
                sim.partition_oneway(from, to);
            }
        }
    }
}

fn deliver_segments(sim: &Sim, from: IpAddr, to: IpAddr) {
    sim.links(|links| {
        for packet in links.flatten() {
            let (source, target) = packet.pair();
            if (source.ip(), target.ip()) == (from, to)
                && matches!(packet.protocol(), Protocol::Tcp(_))
            {
                packet.deliver();
            }
        }
    });
}
