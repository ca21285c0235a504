//! Algorithms on directed graphs that are given as functions. None is recursive: a path may have millions of nodes.

/// Number of nodes between two checks for an interruption.
const CHECK_EVERY: u32 = 1 << 18;

/// Finds the strongly connected components that `roots` lead to, by Tarjan's algorithm. All nodes are below `nodes`.
///
/// `found` receives each component after all that it leads to, with its nodes in depth-first order. Returns false if
/// `proceed` has ended the search early.
pub fn strong_components<S: Iterator<Item = u32>>(
    nodes: usize,
    roots: impl IntoIterator<Item = u32>,
    successors: impl Fn(u32) -> S,
    proceed: &dyn Fn() -> bool,
    mut found: impl FnMut(&[u32]),
) -> bool {
    const UNVISITED: u32 = 0;
    // Above all other indices, so an edge into a finished component lowers no low link.
    const FINISHED: u32 = u32::MAX;
    let (mut indices, mut visited) = (vec![UNVISITED; nodes], 0);
    // Each node on the path has its low link, and its successors still to follow.
    let (mut path, mut stack) = (Vec::new(), Vec::new());
    for root in roots {
        let mut entered = (indices[root as usize] == UNVISITED).then_some(root);
        loop {
            if let Some(node) = entered.take() {
                visited += 1;
                indices[node as usize] = visited;
                stack.push(node);
                path.push((node, visited, successors(node)));
                if visited.is_multiple_of(CHECK_EVERY) && !proceed() {
                    return false;
                }
            }
            let Some((node, low, rest)) = path.last_mut() else { break };
            if let Some(next) = rest.next() {
                match indices[next as usize] {
                    UNVISITED => entered = Some(next),
                    index => *low = index.min(*low),
                }
                continue;
            }
            let (node, low) = (*node, *low);
            path.pop();
            if let Some((_, parent_low, _)) = path.last_mut() {
                *parent_low = low.min(*parent_low);
            }
            if low == indices[node as usize] {
                let start =
                    stack.len() - stack.iter().rev().take_while(|&&it| it != node).count() - 1;
                found(&stack[start..]);
                stack.drain(start..).for_each(|member| indices[member as usize] = FINISHED);
            }
        }
    }
    true
}

/// The path to `end` in a search tree: its root, and its edges in order. `parent` returns the parent of a node and the
/// edge from there, or `None` for a root.
pub fn path_to<N: Copy, E>(end: N, parent: impl Fn(N) -> Option<(N, E)>) -> (N, Vec<E>) {
    let (mut node, mut edges) = (end, Vec::new());
    while let Some((before, edge)) = parent(node) {
        edges.push(edge);
        node = before;
    }
    edges.reverse();
    (node, edges)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn components_follow_all_that_they_lead_to() {
        // 3 and 5 have edges into finished components. No root leads to 6.
        let edges: [&[u32]; 7] = [&[2, 3], &[2], &[1], &[1, 4], &[0], &[4, 5], &[0]];
        let successors = |node: u32| edges[node as usize].iter().copied();
        let mut all = Vec::new();
        assert!(strong_components(7, 0..6, successors, &|| true, |one| all.push(one.to_vec())));
        assert_eq!(all, [&[2, 1][..], &[0, 3, 4], &[5]]);
    }

    #[test]
    fn a_long_cycle_is_found_unless_interrupted() {
        let nodes = CHECK_EVERY + 1;
        for proceeds in [true, false] {
            let (next, mut size) = (|node| std::iter::once((node + 1) % nodes), 0);
            let found = |one: &[u32]| size = one.len() as u32;
            assert_eq!(strong_components(nodes as usize, [0], next, &|| proceeds, found), proceeds);
            assert_eq!(size, if proceeds { nodes } else { 0 });
        }
    }
}
