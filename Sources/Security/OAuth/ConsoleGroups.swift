package import Configuration
package import Security

/// The groups of `strom.sso.groups`, whose members alone may log in to the console with a token of the identity provider.
package struct ConsoleGroups: Sendable {
    private let names: Set<ExactName>

    /// Why a user is refused.
    package static let refusal: String =
        "this console is only for the groups of strom.sso.groups, and the token names none of them "
        + "in the claim of \(BearerConfiguration.groupsClaim)"

    package init(_ values: SettingValues) {
        let listed: [String] = listItems(values.text("strom.sso.groups") ?? "")
        names = Set(listed.filter { !$0.isEmpty }.map { ExactName($0) })
    }

    /// Whether the user may log in.
    package func admit(_ user: Principal) -> Bool {
        names.isEmpty || user.groups.names.contains(where: names.contains)
    }
}
