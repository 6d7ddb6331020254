//! Sets of logical times.

/// An interval of logical time.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Span {
    pub from: f64,
    /// `None` while it lasts.
    pub to: Option<f64>,
}

/// The times at which something was the case, in order.
#[derive(Clone, Debug, Default)]
pub struct Spans(pub Vec<Span>);

impl Spans {
    pub fn between(from: f64, to: Option<f64>) -> Spans {
        Spans(vec![Span { from, to }])
    }

    /// The times at which something holds that changes only at `changes`.
    pub fn wherever(changes: impl Iterator<Item = f64>, holds: impl Fn(f64) -> bool) -> Spans {
        let mut times = Vec::from_iter(changes);
        times.sort_by(f64::total_cmp);
        let mut spans = Spans::default();
        for time in times {
            spans.set(time, holds(time));
        }
        spans
    }

    pub fn lasts(&self) -> bool {
        self.0.last().is_some_and(|span| span.to.is_none())
    }

    pub fn set(&mut self, time: f64, holds: bool) {
        match self.0.last_mut() {
            Some(Span { from, to: to @ None }) if !holds => *to = Some(time.max(*from)),
            Some(Span { to: None, .. }) => {}
            _ if holds => self.0.push(Span { from: time, to: None }),
            _ => {}
        }
    }

    /// Adds a span that begins no earlier than the others.
    pub fn add(&mut self, span: Span) {
        match self.0.last_mut().filter(|last| last.to.is_none_or(|to| span.from <= to)) {
            Some(last) => last.to = last.to.zip(span.to).map(|(a, b)| a.max(b)),
            None => self.0.push(span),
        }
    }

    /// The parts of these spans that lie between two times.
    pub fn within(&self, from: f64, to: f64) -> impl Iterator<Item = (f64, f64)> + '_ {
        let spans = self.after(from).iter().take_while(move |span| span.from < to);
        spans.map(move |span| (span.from.max(from), span.to.map_or(to, |end| end.min(to))))
    }

    pub fn contains(&self, time: f64) -> bool {
        self.after(time).first().is_some_and(|span| span.from <= time)
    }

    /// The spans that have not ended by this time.
    fn after(&self, time: f64) -> &[Span] {
        &self.0[self.0.partition_point(|span| span.to.is_some_and(|to| to <= time))..]
    }

    /// The spans that overlap one of `other`.
    pub fn overlapping(&self, other: &Spans) -> Spans {
        let overlapping = other.0.iter().flat_map(|&Span { from, to }| {
            self.after(from).iter().take_while(move |span| to.is_none_or(|to| span.from < to))
        });
        Spans(overlapping.copied().collect())
    }

    /// When it begins or ends.
    pub fn changes(&self) -> impl Iterator<Item = f64> + '_ {
        self.0.iter().flat_map(|span| [Some(span.from), span.to]).flatten()
    }
}
