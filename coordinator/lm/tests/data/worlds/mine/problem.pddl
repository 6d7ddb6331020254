;; Start of the night shift; two skips were left full.
(define (problem night-shift) (:domain mine)
  (:objects loader1 loader2 - loader jumbo1 jumbo2 - jumbo scout1 - scout
            heading1 heading2 heading3 heading4 heading5 - heading
            portal workshop crusher ore-pass refuge-chamber - station
            skip1 skip2 skip3 skip4 skip5 - skip
            fan1 fan2 fan3 fan4 - fan)
  (:init (robot-at loader1 workshop) (robot-at loader2 crusher) (robot-at jumbo1 heading1)
         (robot-at jumbo2 workshop) (robot-at scout1 portal)
         (hitch-free loader1) (hitch-free loader2) (has-chute crusher) (has-chute ore-pass)
         (skip-at skip1 heading1) (skip-at skip2 heading2) (skip-at skip3 heading3)
         (skip-at skip4 portal) (skip-at skip5 workshop) (full skip1) (full skip2)
         (bolted heading1)
         (fan-at fan1 portal) (fan-at fan2 heading2) (fan-at fan3 heading3) (fan-at fan4 heading5)
         (running fan1) (running fan2))
  (:goal (and)))
