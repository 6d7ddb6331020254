(define (problem early-shift)
  (:domain bakery)
  (:objects
    bruno saffy pip - robot
    shop cafe prep-room oven-room cold-room pantry scullery back-door - room
    sourdough rye-loaf walnut-loaf - bread
    croissants cinnamon-buns - pastry
    carrot-cake birthday-cake lemon-cake - cake
    flour butter milk - ingredient
    mixing-bowl whisk muffin-tin - utensil)
  (:init
    (doorway shop cafe) (doorway cafe shop)
    (doorway shop prep-room) (doorway prep-room shop)
    (doorway cafe scullery) (doorway scullery cafe)
    (doorway prep-room oven-room) (doorway oven-room prep-room)
    (doorway prep-room cold-room) (doorway cold-room prep-room)
    (doorway prep-room scullery) (doorway scullery prep-room)
    (doorway oven-room back-door) (doorway back-door oven-room)
    (doorway cold-room pantry) (doorway pantry cold-room)
    (doorway pantry back-door) (doorway back-door pantry)
    (has-oven oven-room) (has-sink scullery)

    (in bruno oven-room) (empty-handed bruno) (heatproof bruno)
    (in saffy prep-room) (empty-handed saffy) (has-piping-bag saffy) (has-knife saffy)
    (in pip shop) (empty-handed pip) (has-knife pip)

    (lies-in sourdough shop) (baked sourdough)
    (lies-in rye-loaf oven-room)
    (lies-in walnut-loaf oven-room) (baked walnut-loaf) (contains-nuts walnut-loaf)
    (lies-in croissants cold-room)
    (lies-in cinnamon-buns prep-room)
    (lies-in carrot-cake prep-room) (baked carrot-cake) (contains-nuts carrot-cake)
    (lies-in birthday-cake cold-room) (baked birthday-cake)
    (lies-in lemon-cake cafe) (baked lemon-cake)
    (lies-in flour back-door) (lies-in milk back-door) (lies-in butter prep-room)
    (lies-in mixing-bowl prep-room) (lies-in whisk scullery) (lies-in muffin-tin oven-room))
  (:goal (and)))
