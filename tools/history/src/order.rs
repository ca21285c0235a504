//! Orders in which operations can take effect.

/// The index of an order's last step in [`Orders`]. Orders share their common prefix.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Order(u32);

impl Order {
    /// The order without operations.
    pub(crate) const EMPTY: Self = Self(u32::MAX);
}

/// All tried orders, if they are recorded.
#[derive(Debug, Default)]
pub(super) struct Orders {
    /// Each step: the preceding order, and the index of the operation added to it.
    steps: Vec<(Order, usize)>,
    are_kept: bool,
}

impl Orders {
    pub(crate) fn kept(are_kept: bool) -> Self {
        Self { steps: Vec::new(), are_kept }
    }

    /// Appends the operation with this index to an order.
    pub(crate) fn then(&mut self, before: Order, place: usize) -> Order {
        if !self.are_kept {
            return Order::EMPTY;
        }
        self.steps.push((before, place));
        Order(
            u32::try_from(self.steps.len() - 1)
                .expect("the search is limited to fewer than 2^32 configurations"),
        )
    }

    /// The indices of all operations in an order.
    pub(crate) fn spelled(&self, order: Order) -> Vec<usize> {
        let step = |order: Order| self.steps.get(order.0 as usize);
        let steps = std::iter::successors(step(order), |(before, _)| step(*before));
        let mut places: Vec<_> = steps.map(|(_, place)| *place).collect();
        places.reverse();
        places
    }
}
