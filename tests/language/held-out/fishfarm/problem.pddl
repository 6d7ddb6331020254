(define (problem morningRound)
  (:domain fishFarm)
  (:objects
    heron otter gull - farmBot
    feedStore lab jetty - site
    tank1 tank2 tank3 tank4 - tank
    northPond southPond - pond
    sack1 sack2 sack3 - sack
    net1 net2 net3 - net
    trout salmon carp - species)
  (:init
    (pathBetween feedStore tank1) (pathBetween tank1 feedStore)
    (pathBetween tank1 tank2) (pathBetween tank2 tank1)
    (pathBetween tank2 lab) (pathBetween lab tank2)
    (pathBetween feedStore tank3) (pathBetween tank3 feedStore)
    (pathBetween tank3 tank4) (pathBetween tank4 tank3)
    (pathBetween tank4 lab) (pathBetween lab tank4)
    (pathBetween feedStore jetty) (pathBetween jetty feedStore)
    (pathBetween jetty northPond) (pathBetween northPond jetty)
    (pathBetween jetty southPond) (pathBetween southPond jetty)
    (pathBetween northPond southPond) (pathBetween southPond northPond)
    (pathBetween southPond lab) (pathBetween lab southPond)
    (hasSilo feedStore)

    (botAt feedStore heron) (deckClear heron) (canFeed heron) (canSample heron) (= (pelletLoad heron) 4)
    (botAt jetty otter) (deckClear otter) (canFeed otter) (canScrub otter) (= (pelletLoad otter) 2)
    (botAt lab gull) (deckClear gull) (canScrub gull) (canSample gull) (= (pelletLoad gull) 0)

    (gearAt sack1 feedStore) (gearAt sack2 feedStore) (gearAt sack3 jetty) (isMedicated sack2)
    (gearAt net1 jetty) (gearAt net2 tank4) (gearAt net3 northPond) (isTorn net2)

    (stockedWith tank1 trout) (= (fishCount tank1) 400) (= (waterTemp tank1) 12) (= (waterLevel tank1) 100)
    (stockedWith tank2 trout) (= (fishCount tank2) 250) (= (waterTemp tank2) 15) (= (waterLevel tank2) 80)
    (stockedWith tank3 salmon) (= (fishCount tank3) 600) (= (waterTemp tank3) 10) (= (waterLevel tank3) 120)
    (stockedWith tank4 salmon) (= (fishCount tank4) 80) (= (waterTemp tank4) 13) (= (waterLevel tank4) 90)
    (stockedWith northPond trout) (= (fishCount northPond) 900) (= (waterTemp northPond) 9) (= (waterLevel northPond) 150)
    (stockedWith southPond carp) (= (fishCount southPond) 300) (= (waterTemp southPond) 17) (= (waterLevel southPond) 140)
    (isQuarantined tank4) (isShaded tank2) (isShaded southPond)
    (isFed tank3) (isCovered tank4) (isCovered southPond)
    (aeratorOn tank1) (aeratorOn tank3) (aeratorOn northPond))
  (:goal (and)))
