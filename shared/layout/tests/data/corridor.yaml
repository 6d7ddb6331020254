building_name: corridor
levels:
  ground:
    vertices:
    - [0.0, 0.0, {name: store, pickup_dispenser: shelf}]
    - [4.0, 0.0, {name: ''}]
    - [8.0, 0.0, {name: ward, workcell_name: desk, is_charger: false}]
    - [4.0, 4.0, {name: '', mutex: corner}]
    lanes:
    - [0, 1, {}]
    - [1, 0, {}]
    - [1, 2, &gate {door_name: gate}]
    - [2, 1, *gate]
    - [2, 3, {mutex: corner}]
    - [3, 0, {speed_limit: 0.25}]
