//! Memory limits of Linux's control groups: those of containers, and systemd's `MemoryMax=`.

use std::fs::read_to_string;
use std::path::Path;

/// The names of files and statistics in one version of control groups.
struct Version {
    /// Where the memory controller is mounted, below the common folder.
    folder: &'static str,
    limit: &'static str,
    usage: &'static str,
    /// Cached files. They count as used, but the kernel evicts them before it kills a process.
    cached: [&'static str; 2],
}

const V1: Version = Version {
    folder: "memory",
    limit: "memory.limit_in_bytes",
    usage: "memory.usage_in_bytes",
    cached: ["total_active_file", "total_inactive_file"],
};

const V2: Version = Version {
    folder: "",
    limit: "memory.max",
    usage: "memory.current",
    cached: ["active_file", "inactive_file"],
};

/// The used bytes and the limit of each limited group that contains the process. `membership` is the text of
/// `/proc/self/cgroup`, and `mount` the folder of all groups.
///
/// The limits of all ancestors apply. In a container, the process's own path may not exist, because its group is
/// mounted as the root: that is the last ancestor.
pub(super) fn limits(mount: &Path, membership: &str) -> Vec<(u64, u64)> {
    let mut limits = Vec::new();
    for line in membership.lines() {
        let (version, group) = match line.splitn(3, ':').collect::<Vec<_>>()[..] {
            ["0", "", group] => (V2, group),
            [_, controllers, group] if controllers.split(',').any(|one| one == "memory") => {
                (V1, group)
            }
            _ => continue,
        };
        let groups = Path::new(group.trim_start_matches('/')).ancestors();
        let folders = groups.map(|group| mount.join(version.folder).join(group));
        limits.extend(folders.filter_map(|folder| version.read(&folder)));
    }
    limits
}

impl Version {
    /// `None` if the group has no limit.
    fn read(&self, folder: &Path) -> Option<(u64, u64)> {
        let number = |file| read_to_string(folder.join(file)).ok()?.trim().parse::<u64>().ok();
        let limit = number(self.limit)?;
        let statistics = read_to_string(folder.join("memory.stat")).unwrap_or_default();
        let cached = statistics.lines().filter_map(|line| line.split_once(' '));
        let cached = cached.filter(|(name, _)| self.cached.contains(name));
        let cached = cached.filter_map(|(_, bytes)| bytes.parse::<u64>().ok()).sum();
        Some((number(self.usage).unwrap_or(0).saturating_sub(cached), limit))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn limits_in(files: &[(&str, &str)], membership: &str) -> Vec<(u64, u64)> {
        let mount = tempfile::tempdir().unwrap();
        for (name, text) in files {
            let file = mount.path().join(name);
            std::fs::create_dir_all(file.parent().unwrap()).unwrap();
            std::fs::write(file, text).unwrap();
        }
        limits(mount.path(), membership)
    }

    #[test]
    fn a_service_has_its_own_limit_and_its_slices() {
        let files = [
            ("a.slice/b.slice/c.service/memory.max", "1000\n"),
            ("a.slice/b.slice/c.service/memory.current", "900\n"),
            (
                "a.slice/b.slice/c.service/memory.stat",
                "anon 500\nfile 400\nshmem 100\ninactive_file 200\nactive_file 100\n",
            ),
            ("a.slice/b.slice/memory.max", "max\n"),
            ("a.slice/memory.max", "5000\n"),
            ("a.slice/memory.current", "4900\n"),
        ];
        let limits = limits_in(&files, "0::/a.slice/b.slice/c.service\n");
        assert_eq!(limits, [(600, 1000), (4900, 5000)]);
        assert_eq!(limits_in(&files, "0::/other.slice\n"), []);
    }

    #[test]
    fn a_container_has_its_limit_at_the_root() {
        let files = [("memory.max", "1000\n"), ("memory.current", "10\n")];
        for membership in ["0::/\n", "0::/docker/4f2a\n"] {
            assert_eq!(limits_in(&files, membership), [(10, 1000)]);
        }
        let files = [
            ("memory/memory.limit_in_bytes", "1000\n"),
            ("memory/memory.usage_in_bytes", "700\n"),
            ("memory/memory.stat", "inactive_file 1\ntotal_inactive_file 200\n"),
        ];
        let membership = "5:cpu,cpuacct:/docker/4f2a\n4:memory:/docker/4f2a\n0::/\n";
        assert_eq!(limits_in(&files, membership), [(500, 1000)]);
    }
}
