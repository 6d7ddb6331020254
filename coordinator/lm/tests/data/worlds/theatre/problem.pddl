;; The castle scene is still set; the duel went badly for the sword and the shield.
(define (problem changeover) (:domain theatre)
  (:objects stagehand1 stagehand2 stagehand3 - stagehand rigger1 rigger2 - rigger
            center-stage left-wing right-wing apron prop-room scene-shop green-room catwalk - area
            throne crown sword shield lantern bench1 bench2 bench3 - prop
            castle-backdrop forest-backdrop harbor-backdrop - backdrop
            spotlight1 spotlight2 spotlight3 spotlight4 - spotlight)
  (:init (located stagehand1 left-wing) (located stagehand2 prop-room) (located stagehand3 scene-shop)
         (located rigger1 catwalk) (located rigger2 right-wing)
         (hands-free stagehand1) (hands-free stagehand2) (hands-free stagehand3)
         (has-workbench scene-shop) (has-controls catwalk)
         (prop-in throne center-stage) (prop-in crown green-room) (prop-in sword apron)
         (prop-in shield left-wing) (prop-in lantern prop-room)
         (prop-in bench1 right-wing) (prop-in bench2 right-wing) (prop-in bench3 prop-room)
         (damaged sword) (damaged shield) (damaged bench3)
         (lowered castle-backdrop) (lit spotlight1) (lit spotlight2))
  (:goal (and)))
