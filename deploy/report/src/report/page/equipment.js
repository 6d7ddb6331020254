// The equipment by its names. The event log gives its steps to numbered channels, which any door or machine may use.

const THE_EQUIPMENT = 'the equipment';

const isChannel = name => /^equipment\.\d+$/.test(name);
/** The id of an attempt begins with a channel's name, and stays as it is. */
const withoutChannels = text => text.replace(/\bequipment\.\d+(?![\d-])/g, THE_EQUIPMENT);
const lower = name => name.toLowerCase();

/** Gives a function that names who takes a step of the equipment: its door, lift or machine, or else its action and places. */
function equipmentNamer({ map, handled }) {
  const [onMap, places, loads] = [Object.keys(map?.legend.equipment ?? {}), map?.places.map(place => place.name) ?? [], handled]
    .map(names => new Set(names.map(lower)));
  return ({ action, args }) => args.find(arg => onMap.has(lower(arg)))
    ?? args.find(arg => !places.has(lower(arg)) && !loads.has(lower(arg)))
    ?? [action, ...args.filter(arg => places.has(lower(arg)))].join(' ');
}

/** A line with the equipment's name in place of its channel. */
function namingEquipment(line, nameOf) {
  if (line.kind === 'replanned') return { ...line, why: withoutChannels(line.why) };
  return isChannel(line.robot) ? { ...line, robot: line.action ? nameOf(line) : THE_EQUIPMENT } : line;
}
