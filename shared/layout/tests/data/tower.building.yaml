# Two floors that are trees, and a lift. L1 has 0.1 m to a pixel. L2 is drawn twice as large, and turned by 90 degrees.
name: tower
coordinate_system: reference_image
levels:
  L1:
    elevation: 0
    vertices:
      - [0, 0, 0, ""]
      - [100, 0, 0, ""]
      - [50, 50, 0, "", {lift_cabin: [1, Lift A]}]
      - [50, 80, 0, lobby]
      - [50, 120, 0, hall]
      - [10, 120, 0, kitchen, {pickup_dispenser: [1, oven]}]
      - [90, 120, 0, dock, {is_charger: [4, true], spawn_robot_name: [1, Porter 1]}]
      - [50, 160, 0, bay, {is_parking_spot: [4, true], spawn_robot_name: [1, Porter 2]}]
      - [30, 110, 0, ""]
      - [30, 130, 0, ""]
      - [90, 160, 0, closet, {spawn_robot_name: [1, Mop]}]
    measurements:
      - [0, 1, {distance: [3, 10]}]
    fiducials:
      - [0, 0, north-west]
      - [100, 0, north-east]
    doors:
      - [8, 9, {name: [1, kitchen door], type: [1, hinged]}]
    lanes:
      - [2, 3, {bidirectional: [4, true], graph_idx: [2, 0]}]
      - [3, 4, {bidirectional: [4, true], graph_idx: [2, 0]}]
      - [4, 5, {bidirectional: [4, true], graph_idx: [2, 0], speed_limit: [3, 0.5]}]
      - [4, 6, {bidirectional: [4, true], graph_idx: [2, 0], speed_limit: [3, 0]}]
      - [4, 7, {bidirectional: [4, true], graph_idx: [2, 0], mutex: [1, ""]}]
      - [7, 10, {bidirectional: [4, true], graph_idx: [2, 1]}]
  L2:
    elevation: 5
    vertices:
      - [100, 300, 0, ""]
      - [160, 300, 0, lobby]
      - [240, 300, 0, ""]
      - [240, 380, 0, 201, {dropoff_ingestor: [1, shelf]}]
      - [240, 220, 0, no, {dropoff_ingestor: [1, table]}]
    fiducials:
      - [0, 200, north-east]
      - [0, 400, north-west]
    lanes:
      - [0, 1, {bidirectional: [4, true], graph_idx: [2, 0]}]
      - [1, 2, {bidirectional: [4, true], graph_idx: [2, 0]}]
      - [2, 3, {bidirectional: [4, true], graph_idx: [2, 0]}]
      - [2, 4, {bidirectional: [4, true], graph_idx: [2, 0]}]
lifts:
  Lift A:
    {x: 50, y: 50, yaw: 0, width: 2, depth: 2, reference_floor_name: L1, initial_floor_name: L2,
     level_doors: {L1: [front], L2: [front]}}
