(define (problem check-in)
  (:domain hotel)
  (:objects
    lobby reception corridor laundry room1 room2 room3 - place
    case1 case2 - suitcase
    card1 card2 - keycard
    max - porter
    rosie - housekeeper)
  (:init
    (connected lobby reception) (connected reception lobby)
    (connected lobby corridor) (connected corridor lobby)
    (connected corridor laundry) (connected laundry corridor)
    (connected corridor room1) (connected room1 corridor)
    (connected corridor room2) (connected room2 corridor)
    (connected corridor room3) (connected room3 corridor)
    (unlocked lobby) (unlocked reception) (unlocked corridor)
    (unlocked laundry) (unlocked room3)
    (card-at card1 reception) (card-at card2 reception)
    (opens card1 room1) (opens card2 room2)
    (suitcase-at case1 lobby) (suitcase-at case2 lobby)
    (dirty room2) (dirty room3)
    (robot-at max lobby) (hands-free max)
    (robot-at rosie laundry))
  (:goal (and (suitcase-at case1 room1) (suitcase-at case2 room2)
              (tidy room2) (tidy room3))))
