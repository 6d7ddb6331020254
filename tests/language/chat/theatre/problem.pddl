(define (problem changeover)
  (:domain theatre)
  (:objects
    puck ariel brutus - stagehand
    stage left-wing right-wing crossover prop-store green-room - area
    throne cauldron dagger crown skull goblet bench - prop
    ghost-light prompt-lamp mirror-lamp - lamp
    macbeth hamlet - play)
  (:init
    (leads-to stage left-wing) (leads-to left-wing stage)
    (leads-to stage right-wing) (leads-to right-wing stage)
    (leads-to left-wing crossover) (leads-to crossover left-wing)
    (leads-to crossover green-room) (leads-to green-room crossover)
    (leads-to green-room right-wing) (leads-to right-wing green-room)
    (leads-to left-wing workshop) (leads-to workshop left-wing)
    (leads-to workshop prop-store) (leads-to prop-store workshop)
    (leads-to prop-store crossover) (leads-to crossover prop-store)

    (standing-in puck left-wing) (hands-free puck)
    (standing-in ariel green-room) (hands-free ariel)
    (standing-in brutus workshop) (hands-free brutus) (strong brutus)
    (prop-at throne workshop) (used-in throne macbeth) (bulky throne) (broken throne)
    (prop-at cauldron prop-store) (used-in cauldron macbeth) (bulky cauldron)
    (prop-at dagger left-wing) (used-in dagger macbeth)
    (prop-at crown stage) (used-in crown macbeth)
    (prop-at skull right-wing) (used-in skull hamlet)
    (prop-at goblet stage) (used-in goblet hamlet) (broken goblet)
    (prop-at bench stage) (used-in bench hamlet) (bulky bench)
    (lamp-at ghost-light stage) (lit ghost-light)
    (lamp-at prompt-lamp left-wing)
    (lamp-at mirror-lamp green-room) (lit mirror-lamp))
  (:goal (and)))
