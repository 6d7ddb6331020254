(define (problem saturday) (:domain greenkeeping)
  (:objects
    birdie eagle sandy mule - machine
    shed clubhouse range footbridge - spot
    green1 green9 green18 practice-green - green
    pot-bunker long-bunker left-bunker right-bunker - bunker
    buggy2 buggy3 buggy4 buggy5 - buggy)
  (:init
    (path shed clubhouse) (path clubhouse shed) (= (minutes shed clubhouse) 2) (= (minutes clubhouse shed) 2)
    (path shed range) (path range shed) (= (minutes shed range) 3) (= (minutes range shed) 3)
    (path clubhouse practice-green) (path practice-green clubhouse) (= (minutes clubhouse practice-green) 1) (= (minutes practice-green clubhouse) 1)
    (path clubhouse green1) (path green1 clubhouse) (= (minutes clubhouse green1) 3) (= (minutes green1 clubhouse) 3)
    (path clubhouse green18) (path green18 clubhouse) (= (minutes clubhouse green18) 2) (= (minutes green18 clubhouse) 2)
    (path green18 footbridge) (path footbridge green18) (= (minutes green18 footbridge) 1) (= (minutes footbridge green18) 1)
    (path footbridge green9) (path green9 footbridge) (= (minutes footbridge green9) 1) (= (minutes green9 footbridge) 1)
    (path green1 green9) (path green9 green1) (= (minutes green1 green9) 5) (= (minutes green9 green1) 5)
    (path range green1) (path green1 range) (= (minutes range green1) 4) (= (minutes green1 range) 4)
    (at birdie practice-green) (idle birdie) (has-reel birdie)
    (at eagle shed) (idle eagle) (has-reel eagle) (has-cutter eagle)
    (at sandy clubhouse) (idle sandy) (has-rake sandy) (has-hitch sandy)
    (at mule range) (idle mule) (has-hitch mule)
    (charger shed) (sprinkling green9)
    (guards pot-bunker green1) (guards long-bunker green9) (guards left-bunker green18) (guards right-bunker green18)
    (flooded pot-bunker)
    (parked buggy2 shed) (parked buggy3 green9) (parked buggy4 range) (parked buggy5 clubhouse) (charged buggy4))
  (:goal (and)))
