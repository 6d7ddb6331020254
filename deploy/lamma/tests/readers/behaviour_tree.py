"""Checks a tree against the schema of the format, ticks it as the library does, and prints the actions as JSON."""

import json
import sys
from pathlib import Path
from xml.etree import ElementTree

import xmlschema


class Tree:
    """The nodes that plans use, after BehaviorTree.CPP 4: a tick gives True, False or None for running."""

    def __init__(self, root: ElementTree.Element) -> None:
        self.trees = {tree.attrib["ID"]: tree[0] for tree in root.findall("BehaviorTree")}
        self.models = {
            model.attrib["ID"]: {port.attrib["name"] for port in model} for model in root.find("TreeNodesModel")
        }
        self.values: dict[str, int] = {}
        self.done: list[list[str]] = []
        self.at: dict[int, int] = {}

    def tick(self, node: ElementTree.Element) -> bool | None:
        return getattr(self, node.tag)(node)

    def SubTree(self, node: ElementTree.Element) -> bool | None:
        return self.tick(self.trees[node.attrib["ID"]])

    def Sequence(self, node: ElementTree.Element) -> bool | None:
        for index in range(self.at.get(id(node), 0), len(node)):
            result = self.tick(node[index])
            if not result:
                return result
            self.at[id(node)] = index + 1
        return True

    def Parallel(self, node: ElementTree.Element) -> bool | None:
        assert node.attrib == {"success_count": "-1", "failure_count": "1"}
        results = [self.tick(child) for child in node]
        return False if False in results else None if None in results else True

    def Precondition(self, node: ElementTree.Element) -> bool | None:
        name, value = node.attrib["if"].split(" >= ")
        return self.tick(node[0]) if self.values[name] >= int(value) else None

    def Script(self, node: ElementTree.Element) -> bool:
        name, value = node.attrib["code"].split(" := ")
        self.values[name] = int(value)
        return True

    def AlwaysSuccess(self, _node: ElementTree.Element) -> bool:
        return True

    def Action(self, node: ElementTree.Element) -> bool:
        ports = {name: value for name, value in node.attrib.items() if name != "ID"}
        assert ports.keys() <= self.models[node.attrib["ID"]], "a port that the model does not have"
        args = [value for name, value in ports.items() if name != "robot"]
        self.done.append([ports["robot"], node.attrib["ID"], *args])
        return True


def main(path: str) -> None:
    xmlschema.XMLSchema(Path(__file__).with_name("behaviour_tree.xsd")).validate(path)
    root = ElementTree.parse(path).getroot()
    tree = Tree(root)
    main_tree = tree.trees[root.attrib["main_tree_to_execute"]]
    ticks = 1
    while tree.tick(main_tree) is None:
        ticks += 1
        assert ticks < 1000, "the tree waits for ever"
    print(json.dumps(tree.done))


main(sys.argv[1])
