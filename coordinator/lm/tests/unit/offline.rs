//! A fuzz test of `src/household/built_in` with random network outputs. It needs private items, so that module includes it.

use std::time::Duration;

use lamma_tiers::{Tier, in_both_tiers};

use super::*;
use crate::{ObjectView, RobotView};
use lamma_network::network::Scores;
use lamma_network::weights::RELATIONS;

const LINES: &str = include_str!("../data/household.txt");

struct Random(lamma_domains::seed::Seed);

impl Random {
    fn below(&mut self, end: usize) -> usize {
        self.0.below(end)
    }

    /// Mostly small: what is unlikely.
    fn score(&mut self) -> f32 {
        if self.below(20) == 0 { self.below(200) as f32 / 10.0 - 8.0 } else { -9.0 }
    }

    /// A sentence with words and letters doubled, dropped, swapped and taken from others; or letters of any kind.
    fn text(&mut self, sentences: &[&str]) -> String {
        if self.below(4) == 0 {
            let letter = |random: &mut Self| char::from_u32(random.below(0x2_0000) as u32);
            return (0..self.below(160)).filter_map(|_| letter(self)).collect();
        }
        let mut words: Vec<String> =
            sentences[self.below(sentences.len())].split(' ').map(str::to_owned).collect();
        for _ in 0..self.below(9) {
            let (at, to) = (self.below(words.len()), self.below(words.len()));
            match self.below(4) {
                0 => words[at] = words[at].chars().rev().collect(),
                1 => words[at] = words[at].chars().skip(1).collect(),
                2 => words.swap(at, to),
                _ => {
                    let other = sentences[self.below(sentences.len())];
                    words.insert(to, other.split(' ').next_back().unwrap_or_default().to_owned());
                }
            }
        }
        words.join(" ")
    }

    fn scores(&mut self, text: &str, things: usize, labels: usize) -> Scores {
        let tokens = Network::get().expect("it is built in").weights.vocabulary.tokens(text);
        let states = (0..things).map(|_| (0..labels).map(|_| self.score()).collect()).collect();
        let row = |random: &mut Self| (0..things).map(|_| random.score()).collect::<Vec<f32>>();
        let related = (0..RELATIONS).map(|_| (0..things).map(|_| row(self)).collect()).collect();
        let words = |random: &mut Self| {
            let word =
                tokens.get(random.below(tokens.len().max(1))).map(|token| (token.letters.clone(), 0.9));
            word.into_iter().collect()
        };
        let words = (0..things).map(|_| words(self)).collect();
        Scores { states, related, words, hint: self.score(), ask: self.score() }
    }
}

fn room(scene: &str) -> Vec<ObjectView> {
    let world = lamma_domains::world::setup(scene, &[], None, 0).expect("the scene is built in");
    lamma_domains::view::views(&world, world.facts())
}

in_both_tiers!(anything_is_survived);
/// Whatever is said, and whatever the network makes of it, there is an answer about things that are there. `INPUTS`
/// says how many are tried.
fn anything_is_survived(tier: Tier) {
    let count: usize = std::env::var("INPUTS").ok().and_then(|n| n.parse().ok()).unwrap_or(tier.pick(4, 400));
    std::thread::scope(|scope| {
        for seed in [1, 2] {
            scope.spawn(move || survive(count.div_ceil(2), seed));
        }
    });
}

fn survive(count: usize, seed: u64) {
    let sentences: Vec<&str> = LINES.lines().filter_map(|line| line.split(" | ").nth(1)).collect();
    let rooms = ["FloorPlan6", "FloorPlan201", "FloorPlan303", "FloorPlan414"].map(room);
    let network = Network::get().expect("it is built in");
    let (offline, mut random) =
        (Offline::new().expect("it is built in"), Random(lamma_domains::seed::Seed::from(seed)));
    for number in 0..count {
        let request = Request {
            instruction: random.text(&sentences),
            objects: rooms[random.below(rooms.len())].clone(),
            robots: vec![RobotView { name: "robot1".to_owned(), ..RobotView::default() }],
            assume: random.below(2) == 0,
            deadline: Duration::from_secs(5),
        };
        let answer = if number % 1000 == 0 {
            offline.read(&request)
        } else {
            let room = Room::new(&request.objects);
            let (called, names) = robots::reworded(&request.instruction, &request.robots);
            let kinds: Vec<&str> = room.kinds().collect();
            let random = std::cell::RefCell::new(&mut random);
            let guess = |text: &str| {
                let mut reading = Reading::default();
                for window in windows::windows(text, &network.weights.vocabulary) {
                    let scores = random.borrow_mut().scores(
                        &text[window.letters],
                        kinds.len() + names.len(),
                        network.labels.len(),
                    );
                    reading.go_on(
                        reading::decide(&scores, &kinds, &network.labels, &room),
                        window.then,
                        &room,
                    );
                }
                counts::count(&mut reading, text, &room);
                reading
            };
            let tag = |(from, to)| {
                let [requested, unknown, impossible] = [(); 3].map(|()| random.borrow_mut().score().max(0.0));
                tagger::Tag { span: from..to, requested, unknown, impossible }
            };
            let tagger = |text: &str| text::words(text).into_iter().map(tag).collect();
            let mut reading =
                pipeline::Pipeline { room: &room, robots: &names, network: &guess, tagger: &tagger }
                    .read(&called.text);
            Constraints::of(&request).impose(&mut reading, &called.text, &room);
            for wish in &mut reading.wishes {
                wish.said.iter_mut().for_each(|at| *at = called.original(*at));
            }
            answer::answer(reading, Vec::new(), &request, &names, &room)
        };
        if let Answer::Understood(told) = answer {
            let there = |name: &str| request.objects.iter().any(|o| o.kind == name || o.name == name);
            let goals = told.subtasks.iter().flat_map(|subtask| &subtask.goal);
            assert!(goals.into_iter().all(|entry| there(&entry.object)), "{:?}", request.instruction);
        }
    }
}
