; Ore samples follow their own routes through shared machines: runners carry them, millers and chemists operate, and some machines must be cleaned after each use.
(define (problem assay-lab-1)
  (:domain assay-lab)
  (:objects
    runner1 runner2 runner3 - runner
    miller1 miller2 chemist1 chemist2 - operator
    intake hall core-shed crusher-room mill-room corridor xrf-room acid-room icp-room - place
    ore1 ore2 ore3 ore4 ore5 ore6 ore7 ore8 ore9 ore10 - sample
    crusher mill xrf digester icp - machine
    rock chips powder scanned dissolved assayed - stage)
  (:init
    (at runner1 intake) (idle runner1) (= (speed runner1) 6)
    (at runner2 hall) (idle runner2) (= (speed runner2) 6)
    (at runner3 corridor) (idle runner3) (= (speed runner3) 6)
    (at miller1 crusher-room) (idle miller1) (= (speed miller1) 2)
    (at miller2 hall) (idle miller2) (= (speed miller2) 2)
    (at chemist1 corridor) (idle chemist1) (= (speed chemist1) 3)
    (at chemist2 icp-room) (idle chemist2) (= (speed chemist2) 3)
    (machine-at crusher crusher-room) (ready crusher) (dusty crusher) (converts crusher rock chips) (= (cycle crusher) 5) (trained miller1 crusher) (trained miller2 crusher)
    (machine-at mill mill-room) (ready mill) (dusty mill) (converts mill chips powder) (= (cycle mill) 7) (trained miller1 mill) (trained miller2 mill)
    (machine-at xrf xrf-room) (ready xrf) (sealed xrf) (converts xrf powder scanned) (= (cycle xrf) 6) (trained chemist1 xrf) (trained chemist2 xrf)
    (machine-at digester acid-room) (ready digester) (sealed digester) (converts digester powder dissolved) (= (cycle digester) 11) (trained chemist1 digester) (trained chemist2 digester)
    (machine-at icp icp-room) (ready icp) (sealed icp) (converts icp dissolved assayed) (= (cycle icp) 5) (trained chemist1 icp) (trained chemist2 icp)
    (hand-empty runner1) (hand-empty runner2) (hand-empty runner3)
    (sample-at ore1 core-shed) (in-stage ore1 rock)
    (sample-at ore2 intake) (in-stage ore2 rock)
    (sample-at ore3 intake) (in-stage ore3 rock)
    (sample-at ore4 intake) (in-stage ore4 chips)
    (sample-at ore5 crusher-room) (in-stage ore5 chips)
    (sample-at ore6 mill-room) (in-stage ore6 powder)
    (sample-at ore7 intake) (in-stage ore7 powder)
    (sample-at ore8 core-shed) (in-stage ore8 rock)
    (sample-at ore9 hall) (in-stage ore9 powder)
    (sample-at ore10 acid-room) (in-stage ore10 dissolved)
    (link intake hall) (link hall intake) (= (distance intake hall) 12) (= (distance hall intake) 12)
    (link core-shed intake) (link intake core-shed) (= (distance core-shed intake) 18) (= (distance intake core-shed) 18)
    (link hall crusher-room) (link crusher-room hall) (= (distance hall crusher-room) 6) (= (distance crusher-room hall) 6)
    (link hall mill-room) (link mill-room hall) (= (distance hall mill-room) 12) (= (distance mill-room hall) 12)
    (link crusher-room mill-room) (link mill-room crusher-room) (= (distance crusher-room mill-room) 6) (= (distance mill-room crusher-room) 6)
    (link hall corridor) (link corridor hall) (= (distance hall corridor) 18) (= (distance corridor hall) 18)
    (link mill-room xrf-room) (link xrf-room mill-room) (= (distance mill-room xrf-room) 24) (= (distance xrf-room mill-room) 24)
    (link corridor xrf-room) (link xrf-room corridor) (= (distance corridor xrf-room) 6) (= (distance xrf-room corridor) 6)
    (link corridor acid-room) (link acid-room corridor) (= (distance corridor acid-room) 12) (= (distance acid-room corridor) 12)
    (link acid-room icp-room) (link icp-room acid-room) (= (distance acid-room icp-room) 6) (= (distance icp-room acid-room) 6)
    (link corridor icp-room) (link icp-room corridor) (= (distance corridor icp-room) 12) (= (distance icp-room corridor) 12))
  (:goal (and
    (in-stage ore1 scanned) (in-stage ore2 assayed) (in-stage ore3 powder) (in-stage ore4 scanned)
    (in-stage ore5 assayed) (in-stage ore6 assayed) (in-stage ore7 scanned) (in-stage ore8 chips)
    (in-stage ore9 scanned) (in-stage ore10 assayed))))
