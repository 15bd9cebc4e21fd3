import Configuration

/// The host names of Amazon's services, whose domain depends on the partition of the region.
///
/// The facts are those of botocore's `partitions.json`.
package enum AmazonHosts {
    /// What the regions of a partition begin with, and its domains for IPv4 and for both versions of IP.
    ///
    /// The last row is for all other regions, also those of GovCloud.
    private static let partitions: [(prefix: String, domain: String, dualStack: String)] = [
        ("cn-", "amazonaws.com.cn", "api.amazonwebservices.com.cn"),
        ("eusc-", "amazonaws.eu", "api.amazonwebservices.eu"),
        ("us-iso-", "c2s.ic.gov", "api.aws.ic.gov"),
        ("us-isob-", "sc2s.sgov.gov", "api.aws.scloud"),
        ("eu-isoe-", "cloud.adc-e.uk", "api.cloud-aws.adc-e.uk"),
        ("us-isof-", "csp.hci.ic.gov", "api.aws.hci.ic.gov"),
        ("", "amazonaws.com", "api.aws"),
    ]

    /// The address of a service in a region.
    package static func url(of service: String, in region: String) -> String {
        let domain: String = partitions.first { region.hasPrefix($0.prefix) }?.domain ?? ""
        return "https://\(service).\(region).\(domain)"
    }

    /// The region in a list of addresses, such as `b-1.shop.a1b2c3.c2.kafka.eu-west-1.amazonaws.com:9098`.
    ///
    /// Regions are known by their form, so that new ones need no change here.
    static func region(in addresses: String) -> String? {
        let directions: [String] = ["north", "south", "east", "west", "central"]
        let labels: [Substring] = addresses.lowercased().split { ".,: ".contains($0) }
        // The name of a cluster comes first, and may look like a region.
        return labels.last { label in
            let parts: [Substring] = label.split(separator: "-")
            return 3...4 ~= parts.count && (parts[0].count == 2 || parts[0] == "eusc")
                && directions.contains { parts[parts.count - 2].hasPrefix($0) }
                && UInt8(parts[parts.count - 1]) != nil
        }.map(String.init)
    }

    /// Whether an endpoint is Amazon's own.
    package static func has(_ url: String) -> Bool {
        let host: String = ResourceAddress(url)?.host.lowercased() ?? ""
        return partitions.contains {
            host.hasSuffix("." + $0.domain) || host.hasSuffix("." + $0.dualStack)
        }
    }
}
