/// The name of a user or a client in a quota, which must be the client's letter for letter.
package enum QuotaName {
    /// Why a name probably matches nobody; nil if it looks right.
    ///
    /// `type` is that of the protocol: `user`, `client-id` or `ip`. Kafka takes all these names, so none is refused.
    package static func doubt(about name: String, ofType type: String) -> String? {
        guard type != "ip" else { return nil }
        let (noun, option) = type == "user" ? ("user", "user") : ("client ID", "client")
        let front: String = "the quota applies only to a \(noun) that is exactly \"\(name)\""
        let lowered: String = name.lowercased()
        if type == "user", lowered.hasPrefix("user:") {
            return "\(front). Unlike an ACL, a quota names a user without \(name.prefix(5))"
        }
        if ["<default>", "(default)"].contains(lowered) {
            return "\(front). The default is set with --default-\(option)"
        }
        if name.utf8.contains(UInt8(ascii: "*")) {
            return "\(front). Quotas have no patterns, but --default-\(option) applies to all"
        }
        if name.first?.isWhitespace == true || name.last?.isWhitespace == true {
            return "\(front), with its blanks"
        }
        return nil
    }
}
