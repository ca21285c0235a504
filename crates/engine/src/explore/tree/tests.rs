use super::*;
use crate::explore::edges::Step;
use highwater_base::dice::Dice;

type Path = Vec<Choice>;

/// The paths of some blocks. Checks that a cursor names the first step that differs.
fn listed(blocks: &[Paths]) -> Vec<Path> {
    let mut all = Vec::new();
    for block in blocks {
        let mut cursor = block.cursor();
        for _ in block.states.clone() {
            let before = cursor.path.clone();
            let changed = cursor.advance();
            assert_eq!(before[..changed], cursor.path[..changed]);
            assert_ne!(before[changed], cursor.path[changed]);
            all.push(cursor.path.clone());
        }
    }
    all
}

/// Adds a level with random numbers of children to both trees. Returns its paths: naively, and as extended blocks.
fn grow(
    trees: &mut [Tree; 2],
    (paths, blocks): (&[Path], &[Paths]),
    dice: &mut Dice,
    factor: Choice,
) -> (Vec<Path>, Vec<Paths>) {
    let (mut next, mut next_blocks) = (Vec::new(), Vec::new());
    trees.iter_mut().for_each(Tree::begin);
    for block in blocks {
        let first = next.len();
        let mut steps = Vec::new();
        for (path, parent) in paths[block.states.clone()].iter().zip(0..) {
            let numbers: &[u16] = if path.len() == 1 { &[500] } else { &[0, 0, 1, 2, 3] };
            for choice in 0..if path.is_empty() { 2 } else { dice.pick(numbers) } {
                steps.push(Step { parent, choice: choice * factor });
                next.push([path.as_slice(), &[choice * factor]].concat());
            }
        }
        let edges = || {
            let mut parcel = Vec::new();
            EdgeBlock::of(block.states.clone(), &steps).write(&mut parcel);
            let mut edges = EdgeBlock::read(&mut parcel.as_slice());
            edges.first = first;
            edges
        };
        next_blocks.push(block.extended(&edges()));
        for tree in &mut *trees {
            tree.grow(steps.len(), vec![edges()]).unwrap();
        }
    }
    trees.iter_mut().try_for_each(Tree::finish).unwrap();
    (next, next_blocks)
}

#[test]
fn memory_disk_and_blocks_have_the_same_paths() {
    let folder = tempfile::tempdir().unwrap();
    for seed in 0..4 {
        let mut dice = Dice::new(seed, 0);
        let file = folder.path().join(format!("ways-{seed}"));
        let disk_tree = DiskTree::create(file, 1).unwrap();
        let mut trees = [Tree::Memory(Vec::new(), 0), Tree::Disk(disk_tree)];
        let mut paths = vec![Vec::new()];
        let mut blocks = vec![Paths::root()];
        for level in 0..16 {
            // With 100, some operations do not fit into a byte.
            let factor = [1, 100][seed as usize % 2];
            (paths, blocks) = grow(&mut trees, (&paths, &blocks), &mut dice, factor);
            assert_eq!(listed(&blocks), paths);
            let pieces = (0..paths.len()).step_by(700).map(|start| {
                let mut joined = Paths::new(start, level + 1);
                let piece = start..start + 700;
                let parts = blocks.iter().map(|block| block.cut(&piece));
                parts.filter(|part| !part.states.is_empty()).for_each(|part| joined.append(&part));
                joined
            });
            blocks = pieces.collect();
            assert_eq!(listed(&blocks), paths);
            for tree in &trees {
                let some = paths.len() / 3..paths.len();
                assert_eq!(listed(&tree.paths(0..=level, some.clone(), 611).unwrap()), paths[some]);
            }
        }
        assert!(paths.len() > 2 * 4096, "{}", paths.len());
        let states: usize = (0..16).map(|level| trees[0].len_of(level)).sum();
        assert!(seed % 2 == 1 || trees[0].bytes() < states * 5 / 2, "about two bytes a state");
    }
}

/// A worker has a few states of a level with more than 2^32.
#[test]
fn the_number_of_a_state_is_not_limited_to_32_bits() {
    let parent = 5 << 32;
    let first = 7 << 32;
    let mut edges = EdgeBlock::of(parent..parent + 2, &[Step { parent: 1, choice: 3 }]);
    edges.first = first;
    let mut block = Paths::new(parent, 1);
    (0..2).for_each(|choice| block.push(&[choice], 0));
    let mut parcel = Vec::new();
    block.extended(&edges).write(&mut parcel);
    let block = Paths::read(&mut parcel.as_slice());
    assert_eq!((block.states.clone(), listed(&[block])), (first..first + 1, vec![vec![1, 3]]));
    let mut tree = Tree::Memory(Vec::new(), 0);
    tree.begin();
    tree.grow(8 << 32, vec![edges]).unwrap();
    let edges = tree.edges_to(0, &[0, first - 1, first, first + 1]).unwrap();
    assert_eq!(edges, [TreeEdge { state: first, parent: parent + 1, choice: 3 }]);
}
