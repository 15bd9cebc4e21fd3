"""`strom mirror` between clusters with logins and ACLs."""

import json
import re

from lib.mirror.rights import PROTECTED, RESOURCES, admin, mirror, protected_source, rights_of_the_manual
from lib.strom import Broker


def test_into_an_open_cluster():
    """Both commands say that the new cluster has no authorizer and no login."""
    with protected_source() as source, Broker() as target:
        said = mirror(source, target, "--until-caught-up", "--accept-gaps", user="admin")
        assert "ACLs are not copied" in said.stderr and "with authentication" in said.stderr, said
        gaps = json.loads(mirror(source, target, "finish", "--json", "--accept-gaps", user="admin").stdout)["missingProtections"]
        assert len(gaps) == 2 and "no authorizer" in gaps[0], gaps


def test_with_the_rights_of_the_manual():
    """The mirror names the rights that it lacks, and those of the manual are enough."""
    with protected_source() as source, Broker(PROTECTED) as target:
        clusters, missing = {"old": source, "new": target}, list(rights_of_the_manual())
        assert len(missing) > 10, missing
        while True:
            done = mirror(source, target, "--until-caught-up", "orders", "--timeout", "10", user="mover")
            if done.returncode == 0 and "needs" not in done.stderr:
                break
            named = re.findall(r"the (old|new) cluster: the user needs (\w+) on (?:the )?(topic|group|cluster)", done.stderr)
            named += [("new", "CLUSTER_ACTION", "cluster")] * ("CLUSTER_ACTION" in done.stderr)
            named += [("new", "READ", "topic")] * ("on its topics" in done.stderr)
            # DESCRIBE on a topic comes with READ.
            granted = [
                (side, resource, operation) for side, resource, operation in missing
                if any((side, resource[:5]) == (cluster, kind[:5]) and operation in (right, "READ" * (right == "DESCRIBE"))
                       for cluster, right, kind in named)
            ]
            assert granted, f"no right of the manual is named: {done.stderr}"
            for side, resource, operation in granted:
                missing.remove((side, resource, operation))
                admin(clusters[side], "acl", "add", "--allow", "mover", "--operation", operation, *RESOURCES[resource])
        for side, resource, operation in missing:
            admin(clusters[side], "acl", "add", "--allow", "mover", "--operation", operation, *RESOURCES[resource])
        admin(source, "topic", "alter", "orders", "-p", "2")
        for words in (["--until-caught-up"], ["finish"]):
            done = mirror(source, target, *words, user="mover")
            assert done.returncode == 0 and "not copied" not in done.stdout + done.stderr, done
        assert admin(target, "consume", "orders") == "1\n2\n"
        assert "alice" in admin(target, "acl", "list") and "alice" in admin(target, "quota", "list")
        assert "billing" in admin(target, "group", "list")
