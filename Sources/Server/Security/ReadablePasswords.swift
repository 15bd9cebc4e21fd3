import Configuration
import Syscalls

/// Finds configuration files whose passwords every local user can read; the broker never changes their permissions.
enum ReadablePasswords {
    /// A sentence for the settings file and the JAAS file, if every user of the machine can read a password in it.
    static func warnings(settingsFile: String?, jaasFile: String?) -> [String] {
        let files = [settingsFile.flatMap { hasPassword($0) ? $0 : nil }, jaasFile]
        return files.compactMap(\.self).filter(isPublic).map {
            "every user of this machine can read the passwords in \($0)"
        }
    }

    private static func isPublic(_ path: String) -> Bool {
        FileSystem.stamp(of: path)?.isPublic ?? false
    }

    private static func hasPassword(_ path: String) -> Bool {
        // The permissions are checked first: a pipe is private, and must not be opened a second time.
        guard isPublic(path),
            let text = try? FileText.decode(InputLimit.settings.contents(of: path))
        else {
            return false
        }
        return PropertiesFile.parse(text).contains {
            !$0.value.isEmpty && !ConfigProviders.mayRefer($0.value)
                && BrokerSettings.row($0.key)?.isSensitive == true
        }
    }
}
