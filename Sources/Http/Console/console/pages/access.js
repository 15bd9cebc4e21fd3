import { acls, rights } from "../access/acls.js";
import { quotas } from "../access/quotas.js";
import { users } from "../access/users.js";
import { heading } from "../ui/parts.js";
import { showTabs } from "../ui/tabs.js";

/** @param {import("../ui/view.js").View} view */
export const show = (view, tab = "users") =>
    showTabs(view, "#/access", tab, () => () => heading("Access"), {
        Users: users,
        ACLs: acls,
        Permissions: rights,
        Quotas: quotas,
    }, { Permissions: "rights" });
