import Configuration
import Syscalls

/// The profiles in Amazon's two files, `~/.aws/credentials` and `~/.aws/config`.
package struct AwsProfiles: Sendable {
    let credentialsFile: String?
    let configFile: String?

    /// Finds the files as Amazon's tools do.
    package init(_ environment: [String: String]) {
        let home = environment["HOME"].map { "\($0)/.aws" }
        credentialsFile =
            environment["AWS_SHARED_CREDENTIALS_FILE"] ?? home.map { "\($0)/credentials" }
        configFile = environment["AWS_CONFIG_FILE"] ?? home.map { "\($0)/config" }
    }

    /// Reads both files; values in the credentials file override those in the config file.
    package func read() -> [String: AwsProfile] {
        var profiles: [String: AwsProfile] = [:]
        for (path, prefix) in [(configFile, "profile "), (credentialsFile, "")] {
            guard let path,
                let text = try? FileText.decode(InputLimit.credentials.contents(of: path))
            else {
                continue
            }
            for (section, values) in Self.sections(text) {
                var name = section
                if !prefix.isEmpty, section.hasPrefix(prefix) {
                    name = trimmed(section.dropFirst(prefix.count))
                    // A name with blanks stands in quotes.
                    if name.count > 2, name.first == name.last, ["\"", "'"].contains(name.first) {
                        name = String(name.dropFirst().dropLast())
                    }
                }
                profiles[name, default: AwsProfile()].values.merge(values) { $1 }
            }
        }
        return profiles
    }

    /// The lines `key = value` below each `[section]`.
    private static func sections(_ text: String) -> [(String, [String: String])] {
        var sections: [(String, [String: String])] = []
        // Lines that are indented further than the last key belong to its value.
        var keyIndent = Int.max
        for indented in text.split(whereSeparator: \.isNewline) {
            let line = indented.drop(while: \.isWhitespace)
            let indent = indented.count - line.count
            guard indent <= keyIndent, line.first != "#", line.first != ";" else { continue }
            if line.hasPrefix("["), let end = line.firstIndex(of: "]") {
                sections.append((trimmed(line[..<end].dropFirst()), [:]))
                keyIndent = .max
            } else if let equals = line.firstIndex(of: "="), !sections.isEmpty {
                keyIndent = indent
                let key = trimmed(line[..<equals]).lowercased()
                let value = trimmed(line[line.index(after: equals)...])
                sections[sections.count - 1].1[key] = value
            }
        }
        return sections
    }
}

/// A named set of settings in Amazon's files.
package struct AwsProfile: Sendable {
    var values: [String: String] = [:]

    /// The value of a setting, whose name is in small letters.
    package subscript(_ key: String) -> String? { values[key] }

    /// Whether the profile says who the user is, also in a way that is not supported.
    var namesIdentity: Bool {
        [
            "aws_access_key_id", "credential_process", "role_arn", "sso_session", "sso_start_url",
            "login_session",
        ]
        .contains { self[$0] != nil }
    }

    /// Keys that stand in the profile.
    var credentials: Credentials? {
        guard let accessKey = self["aws_access_key_id"],
            let secretKey = self["aws_secret_access_key"]
        else { return nil }
        return Credentials(
            accessKey: accessKey, secretKey: secretKey, token: self["aws_session_token"])
    }
}
