import Testing

@testable import CloudCredentials

@Suite struct AmazonHostsTests {
    @Test(arguments: [
        ("b-1.us-east-1.a1b2c3.c2.kafka.eu-west-1.amazonaws.com:9098,b-2.example:1", "eu-west-1"),
        ("boot-a1b2.c1.kafka-serverless.ap-southeast-2.amazonaws.com:9098", "ap-southeast-2"),
        ("b-1.shop.a1.c2.kafka.us-gov-west-1.amazonaws.com:9098", "us-gov-west-1"),
        ("b-1.shop.a1.c2.kafka.cn-north-1.amazonaws.com.cn:9098", "cn-north-1"),
        ("my-kafka-1.example.org:9098", nil), ("localhost:9092", nil),
    ])
    func `the region is found in the names of brokers`(addresses: String, region: String?) {
        #expect(AmazonHosts.region(in: addresses) == region)
    }

    /// A region of each partition, with the domain that botocore 1.45 resolves for S3 and for STS.
    @Test(arguments: [
        ("eu-west-1", "amazonaws.com"), ("us-gov-west-1", "amazonaws.com"),
        ("cn-north-1", "amazonaws.com.cn"), ("eusc-de-east-1", "amazonaws.eu"),
        ("us-iso-east-1", "c2s.ic.gov"), ("us-isob-east-1", "sc2s.sgov.gov"),
        ("eu-isoe-west-1", "cloud.adc-e.uk"), ("us-isof-south-1", "csp.hci.ic.gov"),
    ])
    func `a region has the domain of its partition`(region: String, domain: String) {
        let url = AmazonHosts.url(of: "sts", in: region)
        #expect(url == "https://sts.\(region).\(domain)")
        #expect(AmazonHosts.has(url + ":443"))
        #expect(!AmazonHosts.has(url + ".example.org"))
    }
}
