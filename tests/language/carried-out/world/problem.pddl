(define (problem marina-morning)
  (:domain marina)
  (:objects
    porter1 porter2 - porter
    cleaner1 - cleaner
    mechanic1 mechanic2 - mechanic
    office storeroom workshop boatyard slipway fuel-dock north-pier south-pier - place
    yacht catamaran trawler ferry speedboat - boat
    toolbox - toolkit
    anchor rope life-jacket fender battery ladder - gear)
  (:init
    (path office boatyard) (path boatyard office)
    (path office storeroom) (path storeroom office)
    (path storeroom boatyard) (path boatyard storeroom)
    (path workshop boatyard) (path boatyard workshop)
    (path slipway boatyard) (path boatyard slipway)
    (path north-pier boatyard) (path boatyard north-pier)
    (path south-pier slipway) (path slipway south-pier)
    (path fuel-dock north-pier) (path north-pier fuel-dock)
    (path fuel-dock south-pier) (path south-pier fuel-dock)
    (has-hose slipway)

    (at porter1 storeroom) (unloaded porter1)
    (at porter2 office) (unloaded porter2)
    (at cleaner1 boatyard)
    (at mechanic1 workshop)
    (at mechanic2 office)

    (boat-at yacht north-pier)
    (boat-at catamaran north-pier)
    (boat-at trawler south-pier)
    (boat-at ferry fuel-dock)
    (boat-at speedboat slipway)

    (gear-at toolbox workshop)
    (gear-at anchor boatyard)
    (gear-at rope south-pier)
    (gear-at fender south-pier)
    (gear-at life-jacket north-pier)
    (gear-at battery storeroom)
    (gear-at ladder storeroom))
  (:goal (and (painted yacht) (repaired trawler) (rinsed rope) (gear-at rope storeroom))))
