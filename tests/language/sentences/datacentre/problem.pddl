(define (problem NightShift)
  (:domain DataCentre)
  (:objects rollo zip - Courier
            ada otto - Technician
            controlRoom loadingBay - Room
            hallA hallB hallC - Hall
            web1 web2 db1 db2 mail backup - Server
            disk1 disk2 disk3 disk4 disk5 disk6 - Disk
            coreSwitch edgeSwitch - Switch)
  (:init (doorBetween stores controlRoom) (doorBetween controlRoom hallA) (doorBetween hallA hallB)
         (doorBetween hallB hallC) (doorBetween hallC loadingBay) (doorBetween loadingBay stores)
         (doorBetween stores hallB)
         (= (fanSpeed hallA) 40) (= (fanSpeed hallB) 60) (= (fanSpeed hallC) 30)

         (locatedIn rollo stores) (locatedIn zip loadingBay) (locatedIn ada controlRoom) (locatedIn otto hallC)
         (gripperEmpty rollo) (gripperEmpty zip) (gripperEmpty ada) (gripperEmpty otto)

         (rackedIn web1 hallA) (= (ageInYears web1) 2)
         (rackedIn web2 hallA) (= (ageInYears web2) 1)
         (rackedIn db1 hallB) (= (ageInYears db1) 4)
         (rackedIn db2 hallB) (= (ageInYears db2) 7)
         (rackedIn mail hallC) (= (ageInYears mail) 6)
         (rackedIn backup hallC) (= (ageInYears backup) 9)
         (isProduction web1) (isProduction db1) (isProduction mail)
         (poweredOn web1) (poweredOn web2) (poweredOn db1) (poweredOn mail)
         (firmwareUpdated web2)
         (isLabelled db1)
         (connectedTo web1 edgeSwitch) (connectedTo mail edgeSwitch) (connectedTo db1 coreSwitch)

         (locatedIn disk1 stores) (= (capacity disk1) 2) (isSsd disk1)
         (locatedIn disk2 stores) (= (capacity disk2) 8)
         (locatedIn disk3 loadingBay) (= (capacity disk3) 4) (isSsd disk3)
         (locatedIn disk4 loadingBay) (= (capacity disk4) 16)
         (locatedIn disk5 hallA) (= (capacity disk5) 8) (isFaulty disk5)
         (installedIn disk6 db2) (= (capacity disk6) 4) (isFaulty disk6))
  (:goal (and)))
