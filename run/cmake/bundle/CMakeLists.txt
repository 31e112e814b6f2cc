# Build Perch as a subproject, which needs only the libraries of libperch.
cmake_minimum_required(VERSION 4.4)
project(bundle LANGUAGES C)
add_subdirectory(../../.. perch)
