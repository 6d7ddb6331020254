; Remote hands in a small data centre.
(define (domain DataCentre)
  (:requirements :adl :numeric-fluents)
  (:types Courier Technician - Robot
          Hall - Room
          Robot Room Server Disk Switch)
  (:constants stores - Room)
  (:predicates (locatedIn ?thing - (either Robot Disk) ?room - Room)
               (isCarrying ?robot - Robot ?disk - Disk)
               (gripperEmpty ?robot - Robot)
               (installedIn ?disk - Disk ?server - Server)
               (isWiped ?disk - Disk)
               (poweredOn ?server - Server)
               (firmwareUpdated ?server - Server)
               (isLabelled ?server - Server)
               (connectedTo ?server - Server ?switch - Switch)
               (doorBetween ?one ?other - Room)
               (rackedIn ?server - Server ?hall - Hall)
               (isProduction ?server - Server)
               (isSsd ?disk - Disk)
               (isFaulty ?disk - Disk))
  (:functions (fanSpeed ?hall - Hall) - number        ; percent
              (ageInYears ?server - Server) - number
              (capacity ?disk - Disk) - number)       ; terabytes

  (:action goTo
    :parameters (?robot - Robot ?origin ?target - Room)
    :precondition (and (locatedIn ?robot ?origin) (not (= ?origin ?target))
                       (or (doorBetween ?origin ?target) (doorBetween ?target ?origin)))
    :effect (and (not (locatedIn ?robot ?origin)) (locatedIn ?robot ?target)))

  (:action takeDisk
    :parameters (?robot - Robot ?disk - Disk ?room - Room)
    :precondition (and (locatedIn ?robot ?room) (locatedIn ?disk ?room) (gripperEmpty ?robot))
    :effect (and (isCarrying ?robot ?disk) (not (locatedIn ?disk ?room)) (not (gripperEmpty ?robot))))

  (:action leaveDisk
    :parameters (?robot - Robot ?disk - Disk ?room - Room)
    :precondition (and (locatedIn ?robot ?room) (isCarrying ?robot ?disk))
    :effect (and (locatedIn ?disk ?room) (gripperEmpty ?robot) (not (isCarrying ?robot ?disk))))

  (:action wipeDisk
    :parameters (?robot - Robot ?disk - Disk ?room - Room)
    :precondition (and (locatedIn ?robot ?room) (locatedIn ?disk ?room))
    :effect (isWiped ?disk))

  (:action installDisk
    :parameters (?robot - Technician ?disk - Disk ?server - Server ?hall - Hall)
    :precondition (and (locatedIn ?robot ?hall) (rackedIn ?server ?hall) (isCarrying ?robot ?disk) (not (isFaulty ?disk)))
    :effect (and (installedIn ?disk ?server) (gripperEmpty ?robot) (not (isCarrying ?robot ?disk))))

  (:action removeDisk
    :parameters (?robot - Technician ?disk - Disk ?server - Server ?hall - Hall)
    :precondition (and (locatedIn ?robot ?hall) (rackedIn ?server ?hall) (installedIn ?disk ?server) (gripperEmpty ?robot)
                       (imply (isProduction ?server) (not (poweredOn ?server))))
    :effect (and (isCarrying ?robot ?disk) (not (installedIn ?disk ?server)) (not (gripperEmpty ?robot))))

  (:action powerOn
    :parameters (?robot - Robot ?server - Server ?hall - Hall)
    :precondition (and (locatedIn ?robot ?hall) (rackedIn ?server ?hall) (not (poweredOn ?server)))
    :effect (poweredOn ?server))

  (:action powerOff
    :parameters (?robot - Robot ?server - Server ?hall - Hall)
    :precondition (and (locatedIn ?robot ?hall) (rackedIn ?server ?hall) (poweredOn ?server))
    :effect (not (poweredOn ?server)))

  (:action labelServer
    :parameters (?robot - Robot ?server - Server ?hall - Hall)
    :precondition (and (locatedIn ?robot ?hall) (rackedIn ?server ?hall))
    :effect (isLabelled ?server))

  (:action updateFirmware
    :parameters (?robot - Technician ?server - Server ?hall - Hall)
    :precondition (and (locatedIn ?robot ?hall) (rackedIn ?server ?hall))
    :effect (firmwareUpdated ?server))

  (:action connect
    :parameters (?robot - Technician ?server - Server ?switch - Switch ?hall - Hall)
    :precondition (and (locatedIn ?robot ?hall) (rackedIn ?server ?hall))
    :effect (connectedTo ?server ?switch))

  (:action disconnect
    :parameters (?robot - Technician ?server - Server ?switch - Switch ?hall - Hall)
    :precondition (and (locatedIn ?robot ?hall) (rackedIn ?server ?hall) (connectedTo ?server ?switch))
    :effect (not (connectedTo ?server ?switch)))

  (:action raiseFanSpeed
    :parameters (?robot - Robot ?hall - Hall)
    :precondition (and (locatedIn ?robot ?hall) (< (fanSpeed ?hall) 100))
    :effect (increase (fanSpeed ?hall) 10))

  (:action lowerFanSpeed
    :parameters (?robot - Robot ?hall - Hall)
    :precondition (and (locatedIn ?robot ?hall) (> (fanSpeed ?hall) 0))
    :effect (decrease (fanSpeed ?hall) 10)))
