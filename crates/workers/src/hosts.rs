//! The worker processes, and their addresses.

use std::net::{IpAddr, SocketAddr, ToSocketAddrs};
use std::path::Path;

/// The worker processes, and the number of this one.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Hosts {
    /// Number of this process, from 0.
    pub process: usize,
    /// The `host:port` of each process, in order.
    pub addresses: Vec<String>,
    /// The address on which this process listens.
    pub bind: SocketAddr,
}

/// An error in the list of processes.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("{0}")]
pub struct BadHosts(String);

impl Hosts {
    /// Reads the hosts from a file with `host:port` on each line, for process number `process`. Empty lines and text
    /// after `#` are ignored. The default of `bind` is the address in the file, if it is a loopback address.
    ///
    /// # Errors
    /// If the file is unreadable or invalid, or if the process would accept remote connections without an explicit
    /// `bind`, or could not accept those that it needs.
    pub fn read(process: usize, file: &Path, bind: Option<SocketAddr>) -> Result<Self, BadHosts> {
        let name = file.display();
        let text = highwater_base::input::read(file)
            .map_err(|error| BadHosts(format!("{name}: cannot be read: {error}")))?;
        let mut addresses = Vec::new();
        for (line, number) in text.lines().zip(1..) {
            let address = line.split('#').next().unwrap_or_default().trim();
            if address.is_empty() {
                continue;
            }
            let port = address.rsplit_once(':').map(|(_, port)| port.parse::<u16>());
            if !matches!(port, Some(Ok(1..))) {
                let why = "is not a host and a port, as in 10.0.0.3:2101";
                return Err(BadHosts(format!("{name}, line {number}: {address:?} {why}")));
            }
            if addresses.iter().any(|known| known == address) {
                return Err(BadHosts(format!("{name}, line {number}: {address} is listed twice")));
            }
            addresses.push(address.to_owned());
        }
        let Some(own) = addresses.get(process) else {
            let known = match addresses.len() {
                0 => "no process".into(),
                known => format!("processes 0 to {}", known - 1),
            };
            return Err(BadHosts(format!("{name} has {known}, and no process {process}")));
        };
        let callers = &addresses[process + 1..];
        let bind = bind.map_or_else(|| loopback(own, callers, &resolve), Ok)?;
        Ok(Self { process, addresses, bind })
    }
}

type Resolve<'r> = &'r dyn Fn(&str) -> std::io::Result<Vec<SocketAddr>>;

fn resolve(address: &str) -> std::io::Result<Vec<SocketAddr>> {
    address.to_socket_addrs().map(Iterator::collect)
}

/// The address, if it is a loopback address. `callers` are the processes that connect to it.
fn loopback(own: &str, callers: &[String], resolve: Resolve<'_>) -> Result<SocketAddr, BadHosts> {
    let found = resolve(own).map_err(|error| {
        BadHosts(format!("{own}: the address of this process is unknown: {error}"))
    })?;
    let here =
        |all: &[SocketAddr]| all.iter().find(|it| it.ip().to_canonical().is_loopback()).copied();
    let is_remote = |caller: &&String| resolve(caller).ok().and_then(|all| here(&all)).is_none();
    // An address that is typed as such may be the end of a tunnel.
    if let Some(bind) = here(&found)
        .filter(|_| own.parse::<SocketAddr>().is_err() && !own.starts_with("localhost:"))
        && let Some(caller) = callers.iter().find(is_remote)
    {
        return Err(BadHosts(format!(
            "{own}: this name means {} here, as /etc/hosts often says of a machine's own name, so {caller} cannot \
             connect; if you trust the network, add --bind ADDRESS:{}, with this machine's address in it",
            bind.ip(),
            bind.port()
        )));
    }
    here(&found).ok_or_else(|| {
        let any = found.first().map_or(IpAddr::from([0, 0, 0, 0]), SocketAddr::ip);
        let port = found.first().map_or(0, SocketAddr::port);
        let bind = SocketAddr::new(any, port);
        BadHosts(format!(
            "{own}: other machines can reach this address, and messages are neither encrypted nor authenticated; if \
             you trust that network, add --bind {bind}"
        ))
    })
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;
    use std::net::TcpListener;
    use std::sync::atomic::{AtomicU8, Ordering};

    /// Returns a configuration with free ports of this machine.
    pub(crate) fn hosts(processes: usize) -> Vec<Hosts> {
        let binds: Vec<SocketAddr> = if cfg!(target_os = "linux") {
            // All of 127.0.0.0/8 is this machine.
            static NEXT: AtomicU8 = AtomicU8::new(128);
            let [high, low] = (std::process::id() as u16).to_be_bytes();
            let host = NEXT.fetch_add(1, Ordering::Relaxed);
            (2101..).take(processes).map(|port| ([127, high, low, host], port).into()).collect()
        } else {
            let held: Vec<_> =
                (0..processes).map(|_| TcpListener::bind("127.0.0.1:0").unwrap()).collect();
            held.iter().map(|one| one.local_addr().unwrap()).collect()
        };
        let addresses: Vec<_> = binds.iter().map(ToString::to_string).collect();
        let host =
            |process: usize| Hosts { process, addresses: addresses.clone(), bind: binds[process] };
        (0..processes).map(host).collect()
    }

    fn read(process: usize, text: &str, bind: Option<SocketAddr>) -> Result<Hosts, String> {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("hosts");
        std::fs::write(&file, text).unwrap();
        Hosts::read(process, &file, bind)
            .map_err(|error| error.to_string().replace(&*folder.path().to_string_lossy(), ""))
    }

    #[test]
    fn a_file_names_processes_by_its_lines() {
        let text = "\u{feff}# all here\n127.0.0.1:2101\n\n127.0.0.1:2102 # the second\n";
        let hosts = read(1, text, None).unwrap();
        assert_eq!(hosts.addresses, ["127.0.0.1:2101", "127.0.0.1:2102"]);
        assert_eq!(hosts.bind.to_string(), "127.0.0.1:2102");
        assert_eq!(
            read(2, text, None).unwrap_err(),
            "/hosts has processes 0 to 1, and no process 2"
        );
        assert_eq!(read(0, "", None).unwrap_err(), "/hosts has no process, and no process 0");
    }

    #[test]
    fn an_invalid_address_is_named_with_its_line() {
        for bad in ["here", "here:", "here:0", "here:70000"] {
            let error = read(0, &format!("127.0.0.1:2101\n{bad}"), None).unwrap_err();
            assert!(error.starts_with(&format!("/hosts, line 2: {bad:?} is not")), "{error}");
        }
        let error = read(0, "127.0.0.1:1\n127.0.0.1:1", None).unwrap_err();
        assert_eq!(error, "/hosts, line 2: 127.0.0.1:1 is listed twice");
    }

    #[test]
    fn a_name_that_other_machines_cannot_reach_gets_a_hint() {
        let as_debian =
            |address: &str| Ok(vec![address.replace("here", "127.0.1.1").parse().unwrap()]);
        let bind = |own, callers: &[&str]| {
            let callers: Vec<_> = callers.iter().map(|&it| it.to_owned()).collect();
            loopback(own, &callers, &as_debian).map(|it| it.to_string())
        };
        let hint = bind("here:1", &["here:2", "192.0.2.7:1"]).unwrap_err().to_string();
        assert!(hint.contains("means 127.0.1.1") && hint.contains("--bind ADDRESS:1"), "{hint}");
        for (own, callers) in
            [("here:1", &[][..]), ("here:1", &["here:2"]), ("127.0.1.1:1", &["192.0.2.7:1"])]
        {
            assert_eq!(bind(own, callers).unwrap(), "127.0.1.1:1");
        }
    }

    #[test]
    fn remote_connections_need_an_explicit_option() {
        let error = read(0, "192.0.2.7:2101", None).unwrap_err();
        assert!(error.ends_with("--bind 192.0.2.7:2101"), "{error}");
        let bind = "0.0.0.0:2101".parse().unwrap();
        assert_eq!(read(0, "192.0.2.7:2101", Some(bind)).unwrap().bind, bind);
    }
}
